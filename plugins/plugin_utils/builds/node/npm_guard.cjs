// Copyright The Tandem authors
// SPDX-License-Identifier: Apache-2.0
// Keep npm from running code of packages while it has the user's logins. Node.js loads this file from NODE_OPTIONS.
// Despite --ignore-scripts, npm before 11 runs `prepare` of packages from git and from folders, and every npm obeys
// the .npmrc of a package from git. The folder in TANDEM_NPM_NOTES gets the file `skipped` if something was left
// undone, and `repositories` with the addresses that git was asked for.
"use strict";
const { ChildProcess } = require("child_process");
const fs = require("fs");
const path = require("path");

const notes = process.env.TANDEM_NPM_NOTES;
const start = ChildProcess.prototype.spawn;

ChildProcess.prototype.spawn = function (options) {
  const [, ...words] = options.args;
  if (path.basename(options.file) === "git") {
    const addresses = words.filter((word) => /^([\w+]+:\/\/|[\w.-]+@[\w.-]+:)\S+$/.test(word));
    fs.appendFileSync(path.join(notes, "repositories"), addresses.map((word) => `${word}\n`).join(""));
    return start.call(this, options);
  }
  fs.writeFileSync(path.join(notes, "skipped"), "");
  let args = ["--eval", ""];
  let cwd = notes;
  const install = words.indexOf("install"); // after npm, or after Node.js and npm's file
  if (install === 0 || (install === 1 && options.file === process.execPath)) {
    // What a package from git needs for `prepare` gets into the cache, by a copy without its settings.
    cwd = fs.mkdtempSync(path.join(notes, "package-"));
    const filter = (file) => path.basename(file) !== ".npmrc" && !fs.lstatSync(file).isSymbolicLink();
    fs.cpSync(options.cwd, cwd, { recursive: true, filter });
    args = [process.argv[1], ...words.slice(install), "--ignore-scripts", `--prefix=${cwd}`];
  }
  return start.call(this, {
    ...options,
    file: process.execPath,
    args: [process.execPath, "--require", __filename, ...args],
    cwd,
  });
};
