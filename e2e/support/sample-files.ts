import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Writes 1,050 configuration files in 150 folders: several formats and sizes, comments in JSON, CRLF, non-ASCII text and odd names. */
export function writeSampleFiles(root: string): string {
  for (let at = 0; at < 150; at += 1) {
    const folder = join(root, at === 0 ? 'actionlint' : `service-${at}.0`);
    const hosts = Array.from({ length: at % 50 === 1 ? 5000 : 3 }, (_, host) => `host-${host}.example.com`);
    const files = {
      'app.yaml': `# Service ${at}\nreplicas: ${at}\nlabels: [web, eu]\n`,
      'deploy.yml': 'kind: Service\n---\nkind: Deployment\n',
      'greetings.json': '{"de": "Grüße", "ja": "こんにちは"}\n',
      'hosts.json': JSON.stringify({ hosts }, null, 2),
      'pool v1.2.json': `{\r\n  "max": ${at}\r\n}\r\n`,
      'tool.toml': `[server]\nport = ${8000 + at}\n`,
      'tsconfig.json': '{\n  // A comment\n  "strict": true,\n}\n',
    };
    mkdirSync(folder, { recursive: true });
    for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, name), content);
  }
  return root;
}
