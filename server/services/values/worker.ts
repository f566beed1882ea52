/** A thread that validates values, so that reads do not wait for a parser or a schema. It gets one job at a time. */
import { parentPort } from 'node:worker_threads';
import { type Job, runJob } from './jobs.ts';

// A job that fails ends the thread, which its owner notices.
parentPort?.on('message', (job: Job) => void runJob(job).then((result) => parentPort?.postMessage(result)));
