import type { ReactElement } from 'react';

/** The form field `reveal` of an API key or access rule. */
export function RevealField({ granted = false }: { readonly granted?: boolean | undefined }): ReactElement {
  return (
    <label className="flex min-h-6 cursor-pointer items-center gap-2 text-sm">
      <input type="checkbox" name="reveal" className="accent-accent" defaultChecked={granted} />
      May reveal restricted values
    </label>
  );
}
