/** Rewords a message of the API about a policy, which names its JSON fields, with the labels of Settings. */
export function withSettingsLabels(message: string): string {
  return message
    .replace('add that to sharedWith', 'add it under “Shared with” in its Settings')
    .replace('remove inherits from its policy', 'clear “Inherits from” in its Settings')
    .replace('from their inherits', 'from “Inherits from” in their Settings')
    .replace('review.except exempts a path from review', '“Paths without approval” exempts a path from approval')
    .replaceAll(/(?<=(?:^| )(?:\d+|no) )entr(y|ies)(?=$|[ :;,])/g, (_, end) => (end === 'y' ? 'key' : 'keys'));
}
