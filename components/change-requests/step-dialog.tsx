'use client';

import type { ComponentProps, ReactElement, ReactNode, SubmitEvent } from 'react';
import { useRef } from 'react';
import { ChangesIn } from '../policies/environment.tsx';
import { Button } from '../ui/button.tsx';
import { Dialog, DialogBody, DialogFooter } from '../ui/dialog.tsx';
import { Field, TextInput } from '../ui/field.tsx';
import { Notice } from '../ui/notice.tsx';
import type { RequestProps, StepCall, Stepping } from './use-request-step.ts';
import { useRequestStep } from './use-request-step.ts';

export interface StepDialogProps extends RequestProps {
  readonly title: string;
  readonly lead?: string | undefined;
  readonly submit: string;
  /** Returns the step for the fields of the form. */
  readonly call: (api: Parameters<StepCall>[0], form: FormData) => ReturnType<StepCall>;
  readonly onClose: () => void;
  readonly children: ReactNode;
}

/** A form that runs one step of a change request. It stays open if the step fails. */
export function StepDialog({ title, lead, submit, call, onClose, children, ...props }: StepDialogProps): ReactElement {
  const form = useRef<HTMLFormElement>(null);
  const { pending, error, run } = useRequestStep(props);
  const onSubmit = (event: SubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const fields = new FormData(event.currentTarget);
    run(async (api) => call(api, fields), onClose);
  };
  return (
    <Dialog
      open
      onOpenChange={onClose}
      size="medium"
      where={<ChangesIn namespace={props.request.namespace} />}
      initialFocus={() => form.current?.querySelector<HTMLElement>('input, textarea, .cm-content, button') ?? null}
      title={title}
      description={lead}
    >
      <form ref={form} onSubmit={onSubmit} className="flex min-h-0 flex-col">
        <DialogBody className="flex flex-col gap-3">
          <StepError error={error} />
          {children}
        </DialogBody>
        <DialogFooter>
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" look="primary" aria-disabled={pending}>
            {submit}
          </Button>
        </DialogFooter>
      </form>
    </Dialog>
  );
}

export function StepError({ error }: Pick<Stepping, 'error'>): ReactElement | null {
  return error === null ? null : <Notice look="bad" live="assertive" title={error.message} />;
}

export function RequiredField({ label, ...input }: ComponentProps<'input'> & { readonly label: string }): ReactElement {
  return <Field label={label}>{(control) => <TextInput {...control} required {...input} />}</Field>;
}
