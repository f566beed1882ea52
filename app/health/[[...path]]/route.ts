import { serveThroughApi } from '@/app/_server/api-proxy.ts';

/** Health checks of the node, if Next serves them itself. */
export { serveThroughApi as GET, serveThroughApi as HEAD };
