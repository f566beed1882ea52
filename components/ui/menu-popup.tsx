'use client';

import { CSPProvider } from '@base-ui/react/csp-provider';
import { Menu as Base } from '@base-ui/react/menu';
import { Check } from 'lucide-react';
import type { ReactElement } from 'react';
import { cx } from './cx.ts';
import type { MenuChoice, MenuPart } from './menu-parts.ts';
import { useNonce } from './nonce.tsx';
import type { PopupProps } from './on-demand.tsx';

/** Popup of a menu. It is open from the start, because it is loaded only when the user opens it. */
export function Popup({
  trigger,
  parts,
  side,
}: PopupProps & { readonly parts: readonly MenuPart[]; readonly side?: 'left' }): ReactElement {
  return (
    <CSPProvider nonce={useNonce()}>
      <Base.Root defaultOpen>
        <Base.Trigger render={trigger} />
        {/* All visible content must be in a landmark, because some people navigate by landmarks. */}
        <Base.Portal render={<section aria-label="Menu" />}>
          {/* Beside its button, a menu can take the whole height of the screen. */}
          <Base.Positioner
            side={side}
            align={side ? 'start' : 'end'}
            collisionAvoidance={side && { side: 'shift', align: 'shift' }}
            sideOffset={6}
            className="z-50 outline-none"
          >
            <Base.Popup
              // On a phone it may cover its button, where a double tap would choose an item.
              onClickCapture={(event) => (side && event.detail > 1 ? event.stopPropagation() : undefined)}
              className="max-w-[min(22rem,92vw)] max-h-(--available-height) min-w-52 overflow-auto rounded-lg border bg-raised p-1 text-sm shadow-float transition duration-100 outline-none data-ending-style:opacity-0 data-starting-style:opacity-0"
            >
              {parts.map((part, at) => (
                <Part key={'label' in part ? `${at} ${part.label}` : at} part={part} />
              ))}
            </Base.Popup>
          </Base.Positioner>
        </Base.Portal>
      </Base.Root>
    </CSPProvider>
  );
}

const itemStyle =
  'flex min-h-8 cursor-pointer gap-2 rounded-sm px-2 py-1.5 outline-none select-none data-disabled:cursor-not-allowed data-disabled:opacity-50 data-highlighted:bg-ink/7 [&_svg]:size-4 [&_svg]:shrink-0 [&_svg]:text-ink-faint';

function Part({ part }: { readonly part: MenuPart }): ReactElement {
  switch (part.kind) {
    case 'line':
      return <Base.Separator className="-mx-1 my-1 h-px bg-line" />;
    case 'note':
      return (
        <div className="px-2 py-1.5">
          <p className="truncate font-medium">{part.title}</p>
          {part.lines.map((line) => (
            <p key={line} className="text-xs text-ink-soft">
              {line}
            </p>
          ))}
        </div>
      );
    case 'action':
      return (
        <Base.Item className={cx(itemStyle, 'items-center')} onClick={part.onChoose}>
          {part.Icon && <part.Icon aria-hidden />}
          {part.label}
        </Base.Item>
      );
    case 'toggle':
      return (
        <Base.CheckboxItem checked={part.checked} onCheckedChange={part.onToggle} className={cx(itemStyle, 'items-center')}>
          <span className="flex size-4 shrink-0 items-center justify-center">
            <Base.CheckboxItemIndicator>
              <Check className="text-accent!" aria-hidden />
            </Base.CheckboxItemIndicator>
          </span>
          {part.label}
        </Base.CheckboxItem>
      );
    case 'choice':
      return <Choice choice={part} />;
  }
}

function Choice({ choice: { label, value, choices, onChoose } }: { readonly choice: MenuChoice }): ReactElement {
  return (
    <Base.Group>
      <Base.GroupLabel className="px-2 pt-1.5 pb-1 text-xs font-medium text-ink-faint">{label}</Base.GroupLabel>
      <Base.RadioGroup value={value} onValueChange={(chosen: unknown) => onChoose(chosen as string)}>
        {choices.map((choice) => (
          <Base.RadioItem key={choice.value} value={choice.value} className={cx(itemStyle, 'items-start')} closeOnClick>
            <span className="mt-0.5 flex size-4 shrink-0 items-center justify-center">
              <Base.RadioItemIndicator>
                <Check className="text-accent!" aria-hidden />
              </Base.RadioItemIndicator>
            </span>
            <span className="flex min-w-0 flex-col">
              <span>{choice.label}</span>
              <span className="text-xs wrap-anywhere text-ink-soft">{choice.hint}</span>
            </span>
          </Base.RadioItem>
        ))}
      </Base.RadioGroup>
    </Base.Group>
  );
}
