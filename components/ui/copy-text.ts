import { toast } from './toast.ts';

/** Writes text to the clipboard, and returns whether that worked. Without HTTPS, browsers offer only the command that copies a selection. */
export async function writeClipboard(content: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(content);
    return true;
  } catch {
    let isCopied = false;
    const replaceSelection = (event: ClipboardEvent): void => {
      event.preventDefault();
      event.clipboardData?.setData('text/plain', content);
      isCopied = event.clipboardData !== null;
    };
    document.addEventListener('copy', replaceSelection, true);
    // oxlint-disable-next-line typescript/no-deprecated -- it has no replacement on plain HTTP
    document.execCommand('copy');
    document.removeEventListener('copy', replaceSelection, true);
    return isCopied;
  }
}

/** Copies text to the clipboard, and says whether that worked. */
export async function copyText(content: string, onCopied?: () => void): Promise<void> {
  const isCopied = await writeClipboard(content);
  toast(isCopied ? { title: 'Copied' } : { variant: 'bad', title: 'The browser does not allow copying on this page' });
  if (isCopied) onCopied?.();
}
