const progressTexts = new WeakMap<Error, string>();

/** Waits for a later step of a job. If it fails, its error begins with what the job has done already. */
export async function afterSteps<T>(progressText: string, step: Promise<T>): Promise<T> {
  try {
    return await step;
  } catch (error) {
    if (error instanceof Error && !error.message.startsWith(progressText)) error.message = `${progressText} ${error.message}`;
    if (error instanceof Error) progressTexts.set(error, progressText);
    throw error;
  }
}

export const hasProgress = (error: Error): boolean => progressTexts.has(error);

/** Puts what the job has done before a text that replaces the message of its error. */
export function withProgress(error: Error, text: string): string {
  return `${progressTexts.get(error) ?? ''} ${text}`.trimStart();
}
