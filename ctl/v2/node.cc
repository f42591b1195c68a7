#include "ctl/v2/node.h"

#include <ostream>

#include "ctl/shell/json_writer.h"

namespace quorate::ctl::v2 {
namespace {

void write_node(const Node& node, JsonWriter& json) {
  json.begin_object();
  json.key("key");
  json.string(node.key);
  json.flag_unless_false("dir", node.is_directory);
  json.key("value");
  json.string(node.value);
  json.key("nodes");
  if (node.children) {
    json.begin_array();
    for (const Node& child : *node.children) write_node(child, json);
    json.end_array();
  } else {
    json.null();
  }
  json.key("createdIndex");
  json.number(node.created);
  json.key("modifiedIndex");
  json.number(node.modified);
  json.string_unless_empty("expiration", node.expiration);
  json.number_unless_zero("ttl", node.ttl);
  json.end_object();
}

std::string json_text(const KeyAnswer& answer) {
  JsonWriter json;
  json.begin_object();
  json.key("action");
  json.string(answer.action);
  json.key("node");
  write_node(answer.node, json);
  json.key("prevNode");
  if (answer.previous) {
    write_node(*answer.previous, json);
  } else {
    json.null();
  }
  json.end_object();
  return json.text();
}

void print_fields(const KeyAnswer& answer, std::ostream& out) {
  const Node& node = answer.node;
  out << "Key: " << node.key << "\nCreated-Index: " << node.created
      << "\nModified-Index: " << node.modified << '\n';
  if (answer.previous) out << "PrevNode.Value: " << answer.previous->value << '\n';
  out << "TTL: " << node.ttl << "\nIndex: " << answer.index << '\n';
  if (answer.action != "delete") out << '\n' << node.value << '\n';
}

}  // namespace

void print(const KeyAnswer& answer, std::string_view form, std::ostream& out, std::ostream& err) {
  if (form == "simple" && answer.action == "delete") {
    out << "PrevNode.Value: " << (answer.previous ? answer.previous->value : "") << '\n';
  } else if (form == "simple") {
    out << answer.node.value << '\n';
  } else if (form == "extended") {
    print_fields(answer, out);
  } else if (form == "json") {
    out << json_text(answer) << '\n';
  } else {
    err << "Unsupported output format: " << form << '\n';
  }
}

}  // namespace quorate::ctl::v2
