'use client';

import { Autocomplete } from '@base-ui/react/autocomplete';
import { CSPProvider } from '@base-ui/react/csp-provider';
import { Dialog } from '@base-ui/react/dialog';
import { type LucideIcon, Search } from 'lucide-react';
import { type KeyboardEvent, type ReactElement, useEffect, useRef } from 'react';
import { useNonce } from '../../ui/nonce.tsx';

/** A command of the palette. */
export interface Command {
  readonly id: string;
  readonly label: string;
  /** Target of the command, which is shown at the right. */
  readonly hint?: string | undefined;
  /** Line of a value that contains the text, if the name of the command does not. */
  readonly line?: string | undefined;
  readonly Icon: LucideIcon;
  /** Whether it replaces the palette with a dialog, which calls `onClose` in the end. */
  readonly continues?: boolean;
  readonly run: () => void;
}

export interface CommandGroup {
  readonly label: string;
  readonly items: readonly Command[];
}

export interface CommandPaletteProps {
  /** Commands that match the text. */
  readonly groups: readonly CommandGroup[];
  readonly query: string;
  readonly onQuery: (query: string) => void;
  /** Whether a search for entries is running. */
  readonly isSearching: boolean;
  /** Whether the best match for the text is not known yet. Enter then waits for it. */
  readonly isPending: boolean;
  readonly onClose: () => void;
}

/** A single field for all commands. Arrows move between them, Enter runs one, and Escape closes the palette. */
export function CommandPalette({ groups, query, onQuery, isSearching, isPending, onClose }: CommandPaletteProps): ReactElement {
  const field = useRef<HTMLInputElement>(null);
  const lastInput = useRef<'text' | 'arrow' | 'enter'>('text');
  const run = (command: Command): void => {
    lastInput.current = 'text';
    if (command.continues !== true) onClose();
    command.run();
  };
  const deferEnter = (event: KeyboardEvent): void => {
    if (event.key === 'ArrowDown' || event.key === 'ArrowUp') lastInput.current = 'arrow';
    if (event.key !== 'Enter' || event.nativeEvent.isComposing || !isPending || lastInput.current === 'arrow') return;
    event.preventDefault();
    event.stopPropagation();
    lastInput.current = 'enter';
  };
  useEffect(() => {
    const best = groups[0]?.items[0];
    if (lastInput.current === 'enter' && !isPending && best !== undefined) run(best);
  });
  return (
    <CSPProvider nonce={useNonce()}>
      <Dialog.Root open onOpenChange={onClose}>
        <Dialog.Portal>
          <Dialog.Backdrop className="fixed inset-0 z-40 bg-black/45" />
          <Dialog.Popup
            initialFocus={field}
            aria-label="Search and commands"
            className="fixed top-[8vh] left-1/2 z-50 flex max-h-[min(32rem,80dvh)] w-[min(40rem,94vw)] -translate-x-1/2 flex-col overflow-hidden rounded-lg border bg-raised shadow-float outline-none"
          >
            <Autocomplete.Root
              inline
              open
              mode="none"
              autoHighlight="always"
              keepHighlight
              items={groups}
              value={query}
              onValueChange={(text) => {
                lastInput.current = 'text';
                onQuery(text);
              }}
              itemToStringValue={(item: Command) => item.label}
            >
              <div className="flex items-center gap-2.5 border-b px-4">
                <Search className="size-4 shrink-0 text-ink-faint" aria-hidden />
                <Autocomplete.Input
                  ref={field}
                  onKeyDownCapture={deferEnter}
                  aria-label="Search, or type a command"
                  placeholder="Search, or type a command"
                  className="h-12 w-full min-w-0 bg-transparent text-base outline-none placeholder:text-ink-faint"
                />
              </div>
              <Autocomplete.List className="scroll-thin min-h-0 flex-1 overflow-auto p-1.5 outline-none empty:hidden">
                {(group: CommandGroup) => (
                  <Autocomplete.Group key={group.label} items={group.items} className="pb-1">
                    <Autocomplete.GroupLabel className="px-2.5 pt-2 pb-1 text-xs font-medium text-ink-faint">
                      {group.label}
                    </Autocomplete.GroupLabel>
                    <Autocomplete.Collection>
                      {(item: Command) => (
                        <Autocomplete.Item
                          key={item.id}
                          value={item}
                          onClick={() => run(item)}
                          className="flex min-h-9 cursor-pointer items-center gap-3 rounded-md px-2.5 py-1 text-sm outline-none select-none data-highlighted:bg-accent-wash data-highlighted:text-accent"
                        >
                          <item.Icon className="size-4 shrink-0 opacity-70" aria-hidden />
                          <span className="min-w-0 flex-1">
                            <span className="block truncate">{item.label}</span>
                            {item.line === undefined ? null : (
                              <span className="block truncate font-mono text-xs text-ink-soft">{item.line}</span>
                            )}
                          </span>
                          {item.hint === undefined ? null : <span className="max-w-[45%] truncate text-xs text-ink-soft">{item.hint}</span>}
                        </Autocomplete.Item>
                      )}
                    </Autocomplete.Collection>
                  </Autocomplete.Group>
                )}
              </Autocomplete.List>
              <Autocomplete.Empty className="px-4 py-6 text-center text-sm text-ink-soft empty:hidden">
                {isSearching ? 'Searching' : 'No results. Try another word.'}
              </Autocomplete.Empty>
            </Autocomplete.Root>
          </Dialog.Popup>
        </Dialog.Portal>
      </Dialog.Root>
    </CSPProvider>
  );
}
