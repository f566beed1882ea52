import { text } from '../catalogue.ts';
import { serviceText } from '../catalogue/service.ts';
import { toast } from './toast.ts';

/** Copies text to the clipboard, and says whether that worked. Browsers allow it only with HTTPS or on localhost. */
export async function copyText(content: string): Promise<void> {
  try {
    await navigator.clipboard.writeText(content);
    toast({ title: text.copied });
  } catch {
    toast({ look: 'bad', title: serviceText.row.noClipboard });
  }
}
