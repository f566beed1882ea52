import { Ellipsis, type LucideIcon } from 'lucide-react';
import type { ReactElement } from 'react';
import { Button } from '../ui/button.tsx';
import { Menu } from '../ui/menu.tsx';

/** An action, or false where it does not apply. */
type Action = { readonly label: string; readonly Icon: LucideIcon; readonly onChoose: () => void } | false;

/** Menu with the rarely needed actions on a row or card. */
export function ActionsMenu({ name, actions }: { readonly name: string; readonly actions: readonly Action[] }): ReactElement {
  return (
    <Menu
      parts={actions.flatMap((action) => (action === false ? [] : { kind: 'action', ...action }))}
      trigger={
        <Button variant="quiet" size="icon-sm" aria-label={`Actions for ${name}`}>
          <Ellipsis aria-hidden />
        </Button>
      }
    />
  );
}
