import { serveThroughApi } from '@/app/_server/api-proxy.ts';

/** The key-value protocol of Consul through Next. The same application handles the requests to `/api`. */
export {
  serveThroughApi as GET,
  serveThroughApi as HEAD,
  serveThroughApi as POST,
  serveThroughApi as PUT,
  serveThroughApi as PATCH,
  serveThroughApi as DELETE,
  serveThroughApi as OPTIONS,
};
