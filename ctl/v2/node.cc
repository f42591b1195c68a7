#include "ctl/v2/node.h"

#include <ostream>

#include "ctl/shell/text/json_writer.h"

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

std::string json_text(const KeyResponse& response) {
  JsonWriter json;
  json.begin_object();
  json.key("action");
  json.string(response.action);
  json.key("node");
  write_node(response.node, json);
  json.key("prevNode");
  if (response.previous) {
    write_node(*response.previous, json);
  } else {
    json.null();
  }
  json.end_object();
  return json.text();
}

void print_fields(const KeyResponse& response, std::ostream& out) {
  const Node& node = response.node;
  out << "Key: " << node.key << "\nCreated-Index: " << node.created
      << "\nModified-Index: " << node.modified << '\n';
  if (response.previous) out << "PrevNode.Value: " << response.previous->value << '\n';
  out << "TTL: " << node.ttl << "\nIndex: " << response.index << '\n';
  if (response.action != "delete") out << '\n' << node.value << '\n';
}

}  // namespace

void print(const KeyResponse& response, std::string_view form, std::ostream& out,
           std::ostream& err) {
  if (form == "simple" && response.action == "delete") {
    out << "PrevNode.Value: " << (response.previous ? response.previous->value : "") << '\n';
  } else if (form == "simple") {
    out << response.node.value << '\n';
  } else if (form == "extended") {
    print_fields(response, out);
  } else if (form == "json") {
    out << json_text(response) << '\n';
  } else {
    err << "Unsupported output format: " << form << '\n';
  }
}

}  // namespace quorate::ctl::v2
