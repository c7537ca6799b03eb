// Reads a list of queries as JSON, and prints those that are no LogQL.
const { parser } = require("@grafana/lezer-logql");

function isWrong(query) {
  let wrong = false;
  parser.parse(query).iterate({ enter: (node) => void (wrong ||= node.type.isError) });
  return wrong;
}

console.log(JSON.stringify(JSON.parse(require("fs").readFileSync(0, "utf8")).filter(isWrong)));
