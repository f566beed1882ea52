import { serveThroughApi } from '@/app/_server/api-proxy.ts';

/** The REST API through Next. The same application handles the requests of the node's own port. */
export {
  serveThroughApi as GET,
  serveThroughApi as HEAD,
  serveThroughApi as POST,
  serveThroughApi as PUT,
  serveThroughApi as PATCH,
  serveThroughApi as DELETE,
  serveThroughApi as OPTIONS,
};
