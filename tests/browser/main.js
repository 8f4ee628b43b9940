// One Chromium for the jobs of driver.py.
const { execFileSync } = require('node:child_process')
const { createInterface } = require('node:readline')
const { chromium } = require('playwright-core')
const { tell } = require('./report')

const JOBS = {
  ...require('./flows'), ...require('./tour'), ...require('./hostile'), ...require('./defences'), ...require('./provider'), ...require('./issuer'),
}

async function main() {
  const browser = await chromium.launch({
    executablePath: execFileSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' }).trim(),
    // Chromium refuses to run its sandbox as root.
    chromiumSandbox: process.getuid() !== 0,
    // Text in shades of grey makes smaller pictures. With one font they are alike on every machine that has it.
    args: ['--disable-lcd-text', '--disable-gpu', '--no-proxy-server', '--system-font-family=Inter'],
  })
  console.error(`Chromium ${browser.version()}`)
  for await (const line of createInterface({ input: process.stdin })) {
    const { job, ...given } = JSON.parse(line)
    await JOBS[job](browser, given).then(result => tell({ result: result ?? null }), error => tell({ error: error.stack }))
    for (const context of browser.contexts()) await context.close()
  }
  await browser.close()
  process.exit()
}

// Notices of libraries would mix with the answers.
console.info = console.log = console.error
main()
