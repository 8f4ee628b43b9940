// Makes the attempts of tests/clients/closed/run.py: node attempts.js confluentinc|kafkajs
'use strict'
const { readFileSync } = require('node:fs')
const { Agent } = require('node:https')

function agentOf({ url, ca, certificate, privateKey }) {
  if (!url.startsWith('https:')) return undefined
  return new Agent({ ca: readFileSync(ca), ...(certificate && { cert: readFileSync(certificate), key: readFileSync(privateKey) }) })
}

function confluentCredentials({ user, password, token, tokenUrl, clientId, clientSecret, scope }) {
  const bearer = settings => ({ bearerAuthCredentials: { logicalCluster: 'any', ...settings } })
  if (user) return { basicAuthCredentials: { credentialsSource: 'USER_INFO', userInfo: `${user}:${password}` } }
  if (token) return bearer({ credentialsSource: 'STATIC_TOKEN', token })
  if (tokenUrl) return bearer({ credentialsSource: 'OAUTHBEARER', issuerEndpointUrl: tokenUrl, clientId, clientSecret, scope })
  return {}
}

async function confluentinc(attempt) {
  const { SchemaRegistryClient } = require('@confluentinc/schemaregistry')
  const { url, subject, schema } = attempt
  const client = () => new SchemaRegistryClient({
    baseURLs: [url], maxRetries: 0, createAxiosDefaults: { httpsAgent: agentOf(attempt) }, ...confluentCredentials(attempt),
  })
  const id = await client().register(subject, { schemaType: 'AVRO', schema })
  return (await client().getBySubjectAndId(subject, id)).schema
}

async function kafkajs(attempt) {
  const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry')
  const { url, subject, schema, user, password, token, options = { updateConfig: false } } = attempt
  const bearer = () => ({ request: request => request.enhance({ headers: { Authorization: `Bearer ${token}` } }) })
  const client = () => new SchemaRegistry({
    host: url, retry: { retries: 0 }, agent: agentOf(attempt), auth: user && { username: user, password }, middlewares: token && [bearer],
  })
  const { id } = await client().register({ type: 'AVRO', schema }, { subject, ...options })
  const { type, name, fields } = (await client().getSchema(id)).schema({ exportAttrs: true })
  return JSON.stringify({ type, name, fields })
}

async function main() {
  const roundTrip = { confluentinc, kafkajs }[process.argv[2]]
  for (const attempt of JSON.parse(readFileSync(0))) {
    console.log(await roundTrip(attempt).catch(error => String(error.status ?? error)))
  }
}

main()
