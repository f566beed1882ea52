import type { ReactElement } from 'react';

/** A name that takes two lines if it does not fit on one, and then loses its middle. A link around it needs an `aria-label`. */
export function LongName({ name }: { readonly name: string }): ReactElement {
  const middle = name.length < 17 ? name.length : (name.length >> 1) - 2;
  const at = middle + (/^.{0,9}?[-_./]|^[\udc00-\udfff]/.exec(name.slice(middle))?.[0].length ?? 0);
  const end = name.slice(at);
  const half = 'inline-block max-w-full overflow-x-clip align-top text-ellipsis whitespace-pre';
  return (
    <span className="block min-w-0 leading-3.5 whitespace-normal">
      <span className={half}>{name.slice(0, at)}</span>
      {end && (
        <span dir="rtl" className={half}>
          <span dir="ltr">{end}</span>
        </span>
      )}
    </span>
  );
}
