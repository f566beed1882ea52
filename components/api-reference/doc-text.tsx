import type { ReactElement } from 'react';

/** A description from the OpenAPI document. The only Markdown in it is code between backticks. */
export function DocText({ text }: { readonly text: string }): ReactElement {
  const parts = text.split(/`([^`]+)`/).map((part, at) => ({ part, at }));
  return (
    <>
      {parts.map(({ part, at }) =>
        at % 2 === 0 ? (
          part
        ) : (
          <code key={at} className="font-mono text-[0.9em]">
            {part}
          </code>
        ),
      )}
    </>
  );
}

/** The same text where no markup is possible. */
export const plainText = (text: string): string => text.replaceAll('`', '');
