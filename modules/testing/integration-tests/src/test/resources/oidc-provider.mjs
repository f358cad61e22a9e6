// Runs the certified provider of the npm package oidc-provider, and a proxy that sends each request to the next node.
// Arguments: provider or proxy, provider port, proxy port, key file, and the management ports of the nodes.
import {generateKeyPairSync, randomUUID} from 'node:crypto';
import {existsSync, readFileSync, writeFileSync} from 'node:fs';
import {createServer, request} from 'node:http';
import Provider from 'oidc-provider';

const [mode, providerPort, proxyPort, keyFile, ...nodePorts] = process.argv.slice(2);

/** With 300 more groups, the ID token is too large for a cookie. */
const GROUPS = {olga: ['ops', ...Array.from({length: 300}, (_, i) => `department-${i}`)], vera: ['staff'], nina: []};

function signingKey() {
  if (!existsSync(keyFile)) {
    const {privateKey} = generateKeyPairSync('rsa', {modulusLength: 2048});
    writeFileSync(keyFile, JSON.stringify({...privateKey.export({format: 'jwk'}), kid: randomUUID()}));
  }
  return JSON.parse(readFileSync(keyFile, 'utf8'));
}

function startProvider() {
  const provider = new Provider(`http://localhost:${providerPort}`, {
    clients: [{
      client_id: 'covey',
      client_secret: 'a secret: with+signs',
      redirect_uris: [`http://127.0.0.1:${proxyPort}/covey/auth/callback`],
      grant_types: ['authorization_code', 'refresh_token', 'client_credentials'],
    }],
    jwks: {keys: [signingKey()]},
    pkce: {required: () => true},
    claims: {profile: ['preferred_username', 'realm']},
    conformIdTokenClaims: false,
    rotateRefreshToken: true,
    findAccount: (_, id) => ({accountId: id, claims: () => ({sub: id, preferred_username: `${id}@example.org`, realm: {groups: GROUPS[id]}})}),
    extraTokenClaims: (_, token) => (token.kind === 'ClientCredentials' ? {realm: {groups: ['ops']}} : undefined),
    features: {
      clientCredentials: {enabled: true},
      resourceIndicators: {enabled: true, getResourceServerInfo: () => ({scope: '', audience: 'covey-api', accessTokenFormat: 'jwt'})},
    },
  });
  // The package's login pages import a font from the internet.
  provider.use(async (context, next) => {
    await next();
    if (typeof context.body === 'string') {
      context.body = context.body.replace(/@import url\([^)]*\);/g, '');
    }
  });
  provider.listen(Number(providerPort), '127.0.0.1');
}

function startProxy() {
  let turn = 0;
  createServer((incoming, response) => {
    const port = nodePorts[turn++ % nodePorts.length];
    // nginx responds with 502 if the headers of a response exceed 4 KiB.
    const target = {maxHeaderSize: 4096, host: '127.0.0.1', port, method: incoming.method, headers: incoming.headers, path: incoming.url.replace(/^\/covey/, '')};
    incoming.pipe(request(target, (result) => {
      response.writeHead(result.statusCode, result.headers);
      result.pipe(response);
    }).on('error', () => response.destroy()));
  }).listen(Number(proxyPort), '127.0.0.1');
}

(mode === 'proxy' ? startProxy : startProvider)();
