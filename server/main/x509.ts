/**
 * The library for X.509, after the polyfill that it needs when it loads. Import it only through this file: with a second importer, the
 * bundler moves the library into a chunk that runs before the polyfill. It takes about 15 MB of memory, so a node imports it lazily.
 */
import 'reflect-metadata';

export * from '@peculiar/x509';
