import { toast } from './toast.ts';

/** Copies text to the clipboard, and says whether that worked. Browsers allow it only with HTTPS or on localhost. */
export async function copyText(content: string): Promise<void> {
  try {
    await navigator.clipboard.writeText(content);
    toast({ title: 'Copied' });
  } catch {
    toast({ look: 'bad', title: 'The browser does not allow copying on this page' });
  }
}
