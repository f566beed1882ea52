/** Classes of a table whose rows become cards on phones. */
export const CARDS_ON_PHONES = [
  '[&_tbody>tr:last-child>td]:border-b-0',
  'max-md:[&_thead]:hidden max-md:[&_tr]:block max-md:[&_tr]:py-2 max-md:[&_tr+tr]:border-t',
  'max-md:[&_td]:block max-md:[&_td]:h-auto max-md:[&_td]:border-b-0 max-md:[&_td]:px-4 max-md:[&_td]:py-0.5 max-md:[&_td]:text-left max-md:[&_td]:wrap-anywhere',
].join(' ');
