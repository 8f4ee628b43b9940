// npm's oidc-provider over https, with one confidential client that must use PKCE. It runs until the process ends.
const { generateKeyPairSync } = require('node:crypto')
const { once } = require('node:events')
const { readFileSync } = require('node:fs')
const { createServer } = require('node:https')

const GROUPS = { olga: ['platform'], vic: ['analysts'], nemo: [] }
const SECONDS = 600

function configuration({ callback, secret }) {
  const key = generateKeyPairSync('rsa', { modulusLength: 2048 }).privateKey.export({ format: 'jwk' })
  return {
    jwks: { keys: [{ ...key, kid: 'one', alg: 'RS256' }] },
    cookies: { keys: [secret] },
    clients: [{ client_id: 'pages', client_secret: secret, redirect_uris: [callback], token_endpoint_auth_method: 'client_secret_basic' }],
    pkce: { required: () => true },
    claims: { openid: ['sub'], groups: ['groups'] },
    // Otherwise only the UserInfo endpoint has the groups.
    conformIdTokenClaims: false,
    findAccount: (_, accountId) => ({ accountId, claims: () => ({ sub: accountId, groups: GROUPS[accountId] }) }),
    // Its own pages load a font from the internet.
    features: { devInteractions: { enabled: false } },
    ttl: Object.fromEntries(['AccessToken', 'Grant', 'IdToken', 'Interaction', 'Session'].map(name => [name, SECONDS])),
  }
}

// The issuer's page has a button for each person, and one that refuses.
async function interact(issuer, request, response) {
  const accountId = new URL(request.url, issuer.issuer).searchParams.get('person')
  if (!accountId) {
    const buttons = [...Object.keys(GROUPS), 'cancel'].map(name => `<button name="person" value="${name}">${name}</button>`)
    return response.setHeader('Content-Type', 'text/html').end(`<form>${buttons.join('')}</form>`)
  }
  if (accountId === 'cancel') return issuer.interactionFinished(request, response, { error: 'access_denied' })
  const grant = new issuer.Grant({ accountId, clientId: 'pages' })
  grant.addOIDCScope('openid groups')
  return issuer.interactionFinished(request, response, { login: { accountId }, consent: { grantId: await grant.save() } })
}

// Returns the issuer's address.
async function provider(_, client) {
  const { default: Provider } = await import('oidc-provider')
  const server = createServer({ cert: readFileSync('server.pem'), key: readFileSync('server.key') })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const issuer = new Provider(`https://127.0.0.1:${server.address().port}`, configuration(client))
  const answer = issuer.callback()
  server.on('request', (request, response) => {
    if (request.url === '/favicon.ico') return response.writeHead(204).end()
    return request.url.startsWith('/interaction/') ? interact(issuer, request, response) : answer(request, response)
  })
  return issuer.issuer
}

module.exports = { provider }
