// One Chromium for the jobs of driver.py.
const { execFileSync } = require('node:child_process')
const { createInterface } = require('node:readline')
const { chromium } = require('playwright-core')
const { tell } = require('./report')

const JOB_MS = 25 * 60_000
const JOBS = {
  ...require('./flows'), ...require('./tour'), ...require('./hostile'), ...require('./defences'), ...require('./provider'), ...require('./issuer'),
}

async function main() {
  const browser = await chromium.launch({
    executablePath: execFileSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' }).trim(),
    // The sandbox runs neither as root nor in most containers, and only our own pages are opened.
    chromiumSandbox: false,
    // Text in shades of grey makes smaller pictures. With one font they are alike on every machine that has it.
    args: ['--disable-lcd-text', '--disable-gpu', '--no-proxy-server', '--system-font-family=Inter'],
  })
  console.error(`Chromium ${browser.version()}`)
  for await (const line of createInterface({ input: process.stdin })) {
    const { job, ...given } = JSON.parse(line)
    // A server or renderer that hangs ends the process, and with it the stage.
    const watchdog = setTimeout(() => { throw new Error(`${job} has not ended in time`) }, JOB_MS)
    await JOBS[job](browser, given).then(result => tell({ result: result ?? null }), error => tell({ error: error.stack }))
    for (const context of browser.contexts()) await context.close()
    clearTimeout(watchdog)
  }
  await browser.close()
  process.exit()
}

// Notices of libraries would mix with the answers.
console.info = console.log = console.error
main()
