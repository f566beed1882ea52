import { serveThroughApi } from '@/app/_server/api-proxy.ts';

/** Metrics for Prometheus, if Next serves them itself. */
export { serveThroughApi as GET, serveThroughApi as HEAD };
