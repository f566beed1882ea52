import { expect, test } from 'vitest';
import { serviceOfFiles, serviceOfProgram } from './service-name.ts';

test.for([
  ['/usr/bin/node --no-warnings ./service-name.ts --port 1', 'node-service-name.ts'],
  ['python3.12 -u -m shop.web secret', 'python3.12-shop.web'],
  ['sh -c secret', 'sh'],
  ['./server -p secret', 'server'],
  ['server service-name.ts', 'server'],
  ['grüße', 'gr__e'],
] as const)('the service of "%s" is %s', ([command, name]) => {
  expect(serviceOfProgram(command.split(' '), import.meta.dirname)).toBe(name);
});

test('the service of render is named after its files', () => {
  expect(serviceOfFiles(['/etc/b.conf', '/etc/a b'])).toBe('render-a_b-b.conf');
});
