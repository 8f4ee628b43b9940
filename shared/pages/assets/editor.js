// The colours of the schema editor. The editor stays a text area: its own letters become transparent, and a coloured
// copy of its text lies behind them. Without this script, and for a long text, it is plain.
"use strict";

/** @typedef {{ kind: string, text: string }} Token A piece of a line. Its kind is a CSS class, or empty. */

{
  // The tokens of `html/code.rs`, which colours the tab Text, and comments, which a stored schema does not have.
  const TOKEN = /"(?:[^"\\\n]|\\.)*"?|\/\/.*|\/\*[^]*?(?:\*\/|$)|[\w.-]+|[^"\w./-]+|\//g;

  /**
   * Returns the CSS class of a token, or an empty text.
   * @param {string} text
   * @param {string | undefined} following The letter after the token.
   * @param {Set<string>} keywords
   * @returns {string}
   */
  const kindOf = (text, following, keywords) => {
    if (text.startsWith('"')) return following === ":" ? "key" : "string";
    if (text.startsWith("//") || text.startsWith("/*")) return "comment";
    if (/^[\d-]/.test(text)) return "number";
    return keywords.has(text) ? "keyword" : "";
  };

  /**
   * Splits a text into lines of tokens.
   * @param {string} text
   * @param {Set<string>} keywords
   * @returns {Token[][]}
   */
  const linesOf = (text, keywords) => {
    /** @type {Token[][]} */
    const lines = [[]];
    for (const match of text.matchAll(TOKEN)) {
      const kind = kindOf(match[0], text[match.index + match[0].length], keywords);
      match[0].split("\n").forEach((part, index) => {
        if (index > 0) lines.push([]);
        if (part) lines[lines.length - 1].push({ kind, text: part });
      });
    }
    return lines;
  };

  /**
   * Returns a line as an element. The visitor's text only ever becomes text nodes.
   * @param {Token[]} tokens
   * @returns {HTMLElement}
   */
  const renderLine = (tokens) => {
    const line = document.createElement("div");
    for (const { kind, text } of tokens) {
      line.append(kind ? Object.assign(document.createElement("span"), { className: kind, textContent: text }) : text);
    }
    return line;
  };

  /**
   * Puts a coloured copy behind the text area, and keeps it up to date. Only the lines in view are rendered, so the
   * work for a key depends little on the length of the text.
   * @param {HTMLTextAreaElement} area
   * @returns {void}
   */
  const colour = (area) => {
    const keywords = new Set(area.dataset.keywords?.split(" "));
    const copy = Object.assign(document.createElement("div"), { className: "colours", ariaHidden: "true", inert: true });
    const view = copy.appendChild(document.createElement("div"));
    area.before(copy);

    /** @type {Token[][]} */
    let lines = [];
    const render = () => {
      const height = parseFloat(getComputedStyle(area).lineHeight);
      const first = Math.max(0, Math.floor(area.scrollTop / height) - 1);
      view.replaceChildren(...lines.slice(first, first + Math.ceil(area.clientHeight / height) + 2).map(renderLine));
      view.style.translate = `${-area.scrollLeft}px ${first * height - area.scrollTop}px`;
    };
    const update = () => {
      const isShort = area.value.length <= Number(area.dataset.mostColoured);
      lines = isShort ? linesOf(area.value, keywords) : [];
      area.classList.toggle("coloured", isShort);
      render();
    };

    area.addEventListener("input", update);
    area.addEventListener("scroll", render);
    // A browser restores the text of a form after a step back, and sends no input event for that.
    window.addEventListener("pageshow", update);
    new ResizeObserver(render).observe(area);
    update();
  };

  const area = document.querySelector(".editor textarea");
  if (area instanceof HTMLTextAreaElement) colour(area);
}
