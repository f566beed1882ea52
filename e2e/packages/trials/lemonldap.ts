/** Debian's LemonLDAP::NG as an OpenID Connect provider on loopback, with its demonstration users, and its data in a folder of the test. */
import { spawn } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { mkdirSync, openSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { debianWithLibraries } from '../../../scripts/tools.mjs';
import { stopProcess } from '../../../server/external-log/testing/stop-process.ts';
import { freePorts } from '../../../testing/harness/ports.ts';
import { FatalError, until } from '../../../testing/harness/until.ts';
import { programOf } from '../programs.ts';

export const plackup = await programOf('lemonldap', 'debian', {
  title: 'LemonLDAP::NG',
  program: 'plackup',
  probe: '--version',
  ways: () => debianWithLibraries(['liblemonldap-ng-portal-perl', 'libplack-perl'], 'usr/bin', { withRecommends: true }),
  advice: 'install liblemonldap-ng-portal-perl',
});

export interface RelyingParty {
  readonly clientId: string;
  readonly secret: string;
  readonly redirectUri: string;
  readonly postLogoutUri: string;
  /** Session variables by claim. */
  readonly attributes: Readonly<Record<string, string>>;
  readonly algorithm: string;
}

export interface Portal {
  readonly url: string;
  stop(): Promise<void>;
}

function configurationOf(url: string, folder: string, parties: readonly RelyingParty[]): object {
  const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const perParty = (valueOf: (party: RelyingParty) => unknown): object =>
    Object.fromEntries(parties.map((party) => [party.clientId, valueOf(party)]));
  const sessions = { Directory: folder, LockDirectory: folder, generateModule: 'Lemonldap::NG::Common::Apache::Session::Generate::SHA256' };
  return {
    cfgNum: 1,
    cfgDate: 1,
    portal: url,
    domain: '127.0.0.1',
    key: 'the key of this portal',
    authentication: 'Demo',
    userDB: 'Same',
    whatToTrace: 'uid',
    locationRules: {},
    globalStorage: 'Apache::Session::File',
    globalStorageOptions: sessions,
    persistentStorage: 'Apache::Session::File',
    persistentStorageOptions: sessions,
    localSessionStorageOptions: { cache_root: join(folder, 'cache'), namespace: 'sessions' },
    issuerDBOpenIDConnectActivation: 1,
    // As in the configuration that Debian installs.
    oidcServiceIgnoreScopeForClaims: 1,
    oidcServicePrivateKeySig: privateKey.export({ type: 'pkcs1', format: 'pem' }),
    oidcServicePublicKeySig: publicKey.export({ type: 'spki', format: 'pem' }),
    oidcServiceKeyIdSig: 'first',
    oidcRPMetaDataExportedVars: perParty(({ attributes }) => attributes),
    oidcRPMetaDataOptions: perParty((party) => ({
      oidcRPMetaDataOptionsClientID: party.clientId,
      oidcRPMetaDataOptionsClientSecret: party.secret,
      oidcRPMetaDataOptionsRedirectUris: party.redirectUri,
      oidcRPMetaDataOptionsPostLogoutRedirectUris: party.postLogoutUri,
      oidcRPMetaDataOptionsIDTokenSignAlg: party.algorithm,
      oidcRPMetaDataOptionsBypassConsent: 1,
    })),
  };
}

export async function startPortal(folder: string, parties: readonly RelyingParty[]): Promise<Portal> {
  const [port] = await freePorts(1);
  const url = `http://127.0.0.1:${port}/`;
  const portal = join(realpathSync(plackup!), '../../share/lemonldap-ng/portal');
  const [ini, logFile] = [join(folder, 'lemonldap-ng.ini'), join(folder, 'portal.log')];
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'lmConf-1.json'), JSON.stringify(configurationOf(url, folder, parties)));
  writeFileSync(
    ini,
    `[all]\nlogLevel = warn\n[configuration]\ntype = File\ndirName = ${folder}\n[portal]\ntemplateDir = ${portal}/templates\nstaticPrefix = /static\nlanguages = en\n`,
  );
  const log = openSync(logFile, 'w');
  const env = { PATH: process.env['PATH'], LLNG_DEFAULTCONFFILE: ini, LLNG_DEFAULTLOGGER: 'Lemonldap::NG::Common::Logger::Std' };
  const child = spawn(plackup!, ['--env', 'deployment', '--listen', `127.0.0.1:${port}`, join(portal, 'htdocs/index.psgi')], {
    cwd: folder,
    env: env as unknown as NodeJS.ProcessEnv,
    stdio: ['ignore', log, log],
  });
  const stop = async (): Promise<void> => stopProcess(child, 'SIGKILL');
  await until('the portal responds', async () => {
    const response = await fetch(`${url}.well-known/openid-configuration`).catch(() => null);
    if (child.exitCode !== null || response?.ok === false) throw new FatalError(readFileSync(logFile, 'utf8'));
    await response?.arrayBuffer();
    return response !== null;
  }).catch(async (error: unknown) => {
    await stop();
    throw error;
  });
  return { url, stop };
}
