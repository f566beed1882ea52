'use client';

import { useQueryClient } from '@tanstack/react-query';
import type { LucideIcon } from 'lucide-react';
import { Clipboard, Copy, Eye, EyeOff, Link2, PencilLine, Pin, Trash2 } from 'lucide-react';
import type { ReactElement } from 'react';
import { openReview } from '../review/proposal.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { addPattern, updatePolicy } from '../../policies/policy-writes.ts';
import { useMayIn } from '../../shell/permissions.ts';
import { text } from '../../catalogue.ts';
import { workText } from '../../catalogue/config-work.ts';
import { serviceText } from '../../catalogue/service.ts';
import { storedOf } from '../../../lib/changes/edit.ts';
import { usePolicyOf } from '../../policies/environment.tsx';
import { leafOf } from '../../../lib/changes/stages.ts';
import { paths } from '../../shell/paths.ts';
import { copyText } from '../../ui/copy-text.ts';
import { Popup as MenuPopup } from '../../ui/menu-popup.tsx';
import type { MenuPart } from '../../ui/menu.tsx';
import type { PopupProps } from '../../ui/on-demand.tsx';
import { toast } from '../../ui/toast.ts';
import { isWithin } from '../../../lib/contract/names.ts';
import { matchesPattern } from '../../../lib/contract/patterns.ts';
import { isSecretKey } from '../../../lib/contract/secrets.ts';
import { currentEntries } from '../queries/change.ts';
import { keys } from '../../shell/queries/keys.ts';
import type { RowMenuProps } from './row-menu.tsx';

const words = serviceText.row;

function action(label: string, Icon: LucideIcon, run: () => Promise<void> | void): MenuPart {
  const attempt = async (): Promise<void> => {
    try {
      await run();
    } catch (error) {
      toast({ look: 'bad', title: error instanceof Error ? error.message : String(error) });
    }
  };
  return { kind: 'action', label, Icon, onChoose: () => void attempt() };
}

export function Popup({ trigger, ...row }: RowMenuProps & PopupProps): ReactElement {
  const { path, entryKey: key, cells, onWork } = row;
  const { reader } = useConsole();
  const may = useMayIn();
  const marks = useMarks(row);
  const single = cells.find(({ namespace }) => namespace === path);
  const writable = cells.filter(({ namespace, stored }) => stored !== null && may('editor', namespace));
  const link = single === undefined ? `${paths.service(path)}?filter=${encodeURIComponent(key)}` : paths.entry(path, key);
  const remove = async (): Promise<void> => {
    const edits = (await currentEntries(reader, writable)).flatMap((entry) =>
      entry === null ? [] : [{ namespace: entry.namespace, key, before: storedOf(entry), after: null }],
    );
    const { title, lead, submit } = workText.bulkDelete;
    openReview({ edits, title: title([key]), lead, submit: submit(edits.length) });
  };
  const parts: MenuPart[] = [
    action(words.copyKey, Clipboard, async () => copyText(key)),
    action(words.copyLink, Link2, async () => copyText(location.origin + link)),
    ...marks,
  ];
  if (single !== undefined)
    parts.unshift(
      action(words.copyValue, Clipboard, async () =>
        copyText(
          single.truncated || single.stored?.restricted === true
            ? (await reader.client.config.get(path, key)).data.value
            : (single.stored?.value ?? ''),
        ),
      ),
    );
  if (writable.length > 0) {
    parts.push({ kind: 'line' });
    if (onWork !== undefined)
      parts.push(
        action(text.select.copy, Copy, () => onWork({ kind: 'copy', key })),
        action(text.select.rename, PencilLine, () => onWork({ kind: 'rename', key })),
      );
    parts.push(
      action(
        single === undefined ? words.deleteIn(writable.map(({ namespace }) => leafOf(namespace)).join(', ')) : text.select.delete,
        Trash2,
        remove,
      ),
    );
  }
  return <MenuPopup trigger={trigger} parts={parts} />;
}

/** Actions that mark a key as secret or environment-specific in the policy of the table's path. */
function useMarks({ path, entryKey: key, cells }: RowMenuProps): readonly MenuPart[] {
  const { reader } = useConsole();
  const queries = useQueryClient();
  const may = useMayIn();
  const policyOf = usePolicyOf();
  // A pattern cannot name such a key without matching others.
  if (!may('admin', path) || /^!|\*/.test(key)) return [];
  const saved = async (at: string): Promise<void> => {
    await Promise.all([keys.policies(), ['matrix']].map(async (queryKey) => queries.invalidateQueries({ queryKey })));
    toast({ title: words.marked(at) });
  };
  const secret = cells.every(({ namespace, stored }) => stored === null || isSecretKey(policyOf(namespace), key, stored.value));
  const markSecret = async (): Promise<void> => {
    // The nearest policy decides, so environments with a pattern of their own for this key change too.
    const nearer = cells
      .flatMap(({ namespace }) => policyOf(namespace).secret)
      .filter(({ from, value }) => isWithin(from, path) && matchesPattern(value.replace(/^!/, ''), key));
    const exemption = nearer.find(({ value }) => value.startsWith('!') && value !== `!${key}`);
    if (!secret && exemption !== undefined) throw new Error(`${key} is unmasked ${words.byPattern(exemption.value, exemption.from)}`);
    for (const at of new Set([path, ...nearer.map(({ from }) => from)])) await addPattern(reader, at, 'secret', secret ? `!${key}` : key);
    await saved(path);
  };
  const own = cells.flatMap(({ namespace }) => policyOf(namespace).own).filter(({ value }) => matchesPattern(value, key));
  const fixed = own.find(({ value, from }) => value !== key || from === '' || !may('admin', from));
  const markOwn = async (): Promise<void> => {
    if (own.length === 0) await addPattern(reader, path, 'own', key);
    for (const at of new Set(own.map(({ from }) => from)))
      await updatePolicy(reader, at, (policy) => ({ ...policy, own: policy.own?.filter((pattern) => pattern !== key) }));
    await saved(own[0]?.from ?? path);
  };
  return [
    { kind: 'line' },
    action(secret ? words.unmarkSecret : words.markSecret, secret ? Eye : EyeOff, markSecret),
    fixed === undefined
      ? action(own.length === 0 ? words.markOwn : words.unmarkOwn, Pin, markOwn)
      : { kind: 'note', title: serviceText.states.own, lines: [words.byPattern(fixed.value, fixed.from)] },
  ];
}
