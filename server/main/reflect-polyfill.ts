/** A module of its own, so that `x509.ts` can load this CommonJS package lazily. */
import 'reflect-metadata';
