/** Stands in for `next/headers`. */
import { currentRouter } from './router.tsx';

export async function headers(): Promise<Headers> {
  return currentRouter().requestHeaders();
}

export async function cookies(): Promise<{ get(name: string): { readonly value: string } | undefined }> {
  const pairs = (await headers()).get('cookie')?.split('; ') ?? [];
  return {
    get: (name) => {
      const pair = pairs.find((each) => each.startsWith(`${name}=`));
      return pair === undefined ? undefined : { value: decodeURIComponent(pair.slice(name.length + 1)) };
    },
  };
}
