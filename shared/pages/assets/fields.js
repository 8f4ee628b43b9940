// The filter of a large schema's types and fields. Without this script, the page shows all of them.
"use strict";

{
  /**
   * Whether the name of a type or field has the text, which is in lower case.
   * @param {Element} element
   * @param {string} text
   * @returns {boolean}
   */
  const isNamed = (element, text) => (element.querySelector(".name")?.textContent ?? "").toLowerCase().includes(text);

  /**
   * Returns the rows that match, with those that are nested in them and those that they are nested in.
   * @param {HTMLElement[]} rows
   * @param {Set<HTMLElement>} matching
   * @returns {Set<HTMLElement>}
   */
  const withRelatives = (rows, matching) => {
    /** @type {Set<HTMLElement>} */
    const shown = new Set();
    /** @type {HTMLElement[]} */
    const enclosing = [];
    for (const row of rows) {
      enclosing.length = Math.min(enclosing.length, Number(row.dataset.level ?? 0));
      enclosing.push(row);
      if (enclosing.some((outer) => matching.has(outer))) enclosing.forEach((outer) => shown.add(outer));
    }
    return shown;
  };

  /**
   * Hides what does not match in the section of one type, and returns how many of its names match.
   * @param {HTMLElement} section
   * @param {string} text
   * @returns {number}
   */
  const filterSection = (section, text) => {
    const rows = [...section.querySelectorAll("tr")].filter((row) => row.matches(".row"));
    const isTypeNamed = isNamed(section, text);
    const matching = new Set(rows.filter((row) => isNamed(row, text)));
    const shown = withRelatives(rows, matching);

    for (const row of rows) row.hidden = !isTypeNamed && !shown.has(row);
    section.hidden = !isTypeNamed && matching.size === 0;
    return matching.size + Number(isTypeNamed);
  };

  /**
   * Shows only the types and fields whose names have what is typed into the field.
   * @param {HTMLInputElement} field
   * @returns {void}
   */
  const applyFilter = (field) => {
    const text = field.value.trim().toLowerCase();
    let count = 0;
    for (const section of document.querySelectorAll("section")) {
      if (section.matches(".type")) count += filterSection(section, text);
    }
    for (const link of document.querySelector(".index")?.querySelectorAll("a") ?? []) {
      link.hidden = Boolean(document.getElementById(link.hash.slice(1))?.hidden);
    }

    const status = document.getElementById("filtered");
    if (status) status.textContent = text && `${count} found`;
  };

  /**
   * Empties the filter if it hides the target of a link that is being followed.
   * @param {HTMLInputElement} field
   * @param {EventTarget | null} clicked
   * @returns {void}
   */
  const uncoverTarget = (field, clicked) => {
    const link = clicked instanceof Element ? clicked.closest("a") : null;
    const target = link?.getAttribute("href")?.startsWith("#") ? document.getElementById(link.hash.slice(1)) : null;
    if (!target?.closest(".tree [hidden]")) return;
    field.value = "";
    applyFilter(field);
  };

  const field = document.getElementById("filter");
  if (field instanceof HTMLInputElement) {
    field.addEventListener("input", () => applyFilter(field));
    document.addEventListener("click", (event) => uncoverTarget(field, event.target));
  }
}
