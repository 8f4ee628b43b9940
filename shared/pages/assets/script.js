// Search as you type, menus, keys, buttons that copy, line numbers, and dropping a file.
// Every page works without this script.
"use strict";

const TYPING_PAUSE_MS = 150;

function reveal(root) {
  for (const element of root.querySelectorAll("[data-scripted]")) element.hidden = false;
}

// The server renders the results, as it does without a script. Only the newest answer is shown.
function searchWhileTyping(form) {
  const announcement = document.getElementById("announcement");
  let timer, running;
  // Typing searches only names. Enter, and a change of a filter, also search inside the schemas.
  async function search(isTyping) {
    running?.abort();
    running = new AbortController();
    const address = `${form.action}?${new URLSearchParams(new FormData(form)).toString().replaceAll("+", "%20")}`;
    try {
      const text = await (await fetch(isTyping ? `${address}&typing=true` : address, { signal: running.signal })).text();
      const fetched = new DOMParser().parseFromString(text, "text/html");
      const results = fetched.getElementById("results");
      // The session has ended, or the registry has failed. The whole page says which.
      if (!results) return location.assign(address);
      const hadFocus = document.getElementById("results").contains(document.activeElement);
      document.getElementById("results").replaceWith(results);
      if (hadFocus) (results.querySelector("a") ?? form.elements.q).focus();
      // Its links have the context.
      const header = document.querySelector("header");
      if (!header.contains(document.activeElement)) header.replaceWith(fetched.querySelector("header"));
      reveal(results);
      history.replaceState(null, "", address);
      const rows = results.querySelectorAll("tbody tr").length;
      announcement.textContent = rows ? "The list of subjects is updated." : isTyping ? "No name matches." : "Nothing was found.";
    } catch (error) {
      // Some browsers also end up here when a link is followed, so this must not load another page.
      if (error.name !== "AbortError") announcement.textContent = "The search has failed. Press Enter to try again.";
    }
  }
  form.addEventListener("input", (event) => {
    clearTimeout(timer);
    timer = setTimeout(search, TYPING_PAUSE_MS, event.target === form.elements.q);
  });
  form.addEventListener("submit", () => {
    clearTimeout(timer);
    running?.abort();
  });
}

// The text of the file goes into the text area, where it can be changed.
function takeFiles(form) {
  const { file: chooser, schema, loaded } = form.elements;
  async function take(file) {
    schema.value = await file.text();
    schema.dispatchEvent(new Event("input"));
    loaded.value = file.name;
    chooser.value = "";
  }
  chooser.addEventListener("change", () => chooser.files[0] && take(chooser.files[0]));
  form.addEventListener("dragover", (event) => event.dataTransfer.types.includes("Files") && event.preventDefault());
  form.addEventListener("drop", (event) => {
    if (!event.dataTransfer.files[0]) return;
    event.preventDefault();
    take(event.dataTransfer.files[0]);
  });
}

function numberLines(area) {
  const editor = Object.assign(document.createElement("div"), { className: "editor" });
  const gutter = Object.assign(document.createElement("pre"), { className: "gutter", ariaHidden: "true" });
  area.replaceWith(editor);
  editor.append(area, gutter);
  area.wrap = "off";

  const follow = () => (gutter.scrollTop = area.scrollTop);
  function count() {
    gutter.textContent = area.value.split("\n").map((_, index) => index + 1).join("\n");
    follow();
  }
  area.addEventListener("input", count);
  area.addEventListener("scroll", follow);
  count();
}

// The editor opens at the line of an error. It takes the focus only by the link, so that the error is read first.
function leadToLine(link, index) {
  const area = document.getElementById("schema");
  function show() {
    const before = area.value.split("\n", link.dataset.line - 1);
    const start = before.reduce((length, line) => length + line.length + 1, 0);
    area.setSelectionRange(start, start);
    area.scrollTop = before.length * parseFloat(getComputedStyle(area).lineHeight) - area.clientHeight / 2;
  }
  link.addEventListener("click", (event) => {
    event.preventDefault();
    area.focus();
    area.scrollIntoView({ block: "nearest" });
    show();
  });
  if (index === 0) show();
}

function closeMenus(event) {
  for (const menu of document.querySelectorAll(".menu[open]")) {
    const isWithin = menu.contains(event.target);
    if (isWithin && event.key !== "Escape") continue;
    menu.open = false;
    if (isWithin) menu.firstElementChild.focus();
  }
}

async function copy(button) {
  const code = button.parentElement.querySelector("code");
  try {
    await navigator.clipboard.writeText(code.textContent);
    button.textContent = "Copied";
  } catch {
    // There is no clipboard without HTTPS.
    getSelection().selectAllChildren(code);
    button.textContent = "Selected";
  }
  button.addEventListener("blur", () => (button.textContent = "Copy"), { once: true });
}

function move(step) {
  const rows = [...document.querySelectorAll("main :is(tbody tr, .timeline > li):has(a)")].filter((row) => row.checkVisibility());
  const at = rows.findIndex((row) => row.contains(document.activeElement));
  rows[at < 0 ? 0 : at + step]?.querySelector("a").focus();
}

function goToSearch() {
  const field = document.getElementById("q");
  if (!field) return location.assign(`${document.querySelector(".brand").href}#q`);
  field.focus();
  field.select();
}

// Single keys can be switched off: they disturb people who dictate (WCAG 2.1.4).
function useKeys(toggle) {
  document.addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    if (event.key === "ArrowDown" && event.target.type === "search") move(1);
    else if (!toggle.checked || event.target.matches("textarea, select, input:not([type=checkbox])")) return;
    else if (event.key === "j" || event.key === "k") move(event.key === "j" ? 1 : -1);
    else if (event.key !== "/") return;
    else goToSearch();
    event.preventDefault();
  });
  try {
    toggle.checked = localStorage.getItem("registrar-keys") !== "off";
    toggle.addEventListener("change", () => localStorage.setItem("registrar-keys", toggle.checked ? "on" : "off"));
  } catch {
    // Without storage, the choice holds for this page.
  }
}

reveal(document);
document.querySelectorAll("form[data-live]").forEach(searchWhileTyping);
document.querySelectorAll("form[data-drop]").forEach(takeFiles);
document.addEventListener("click", (event) => event.target.matches("button.copy") && copy(event.target));
document.querySelectorAll("textarea#schema").forEach(numberLines);
document.querySelectorAll("a[data-line]").forEach(leadToLine);
for (const type of ["click", "keyup"]) document.addEventListener(type, closeMenus);
useKeys(document.getElementById("shortcuts"));
