import type { ReactElement } from 'react';
import { MissingPermission } from '../../shell/missing-permission.tsx';
import type { PopupProps } from '../../ui/on-demand.tsx';
import { Popover } from '../../ui/popover.tsx';

export function Popup({ trigger, namespace }: PopupProps & { readonly namespace: string }): ReactElement {
  return (
    <Popover trigger={trigger} title="Read-only">
      <MissingPermission namespace={namespace} needs="editor" />
    </Popover>
  );
}
