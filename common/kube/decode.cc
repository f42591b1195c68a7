#include "common/kube/decode.h"

#include <algorithm>
#include <array>
#include <map>
#include <set>

#include "common/kube/readers.h"
#include "common/kube/writers.h"

namespace quorate::kube {
namespace {

constexpr std::string_view kEncryptedPrefix = "k8s:enc:";
constexpr std::size_t kEncryptedHeadBytesMax = 1024;

Form binary_form_of(std::string_view value) {
  if (value.starts_with(kProtobufPrefix)) return Form::protobuf;
  if (value.starts_with(kCborPrefix)) return Form::cbor;
  return value.starts_with(kEncryptedPrefix) ? Form::encrypted : Form::other;
}

void read_encrypted(std::string_view value, Reading& reading, Node& out) {
  const std::string_view head = value.substr(0, kEncryptedHeadBytesMax);
  std::size_t size = kEncryptedPrefix.size();
  for (int part = 0; part < 3; ++part) {  // provider, version, key
    const std::size_t colon = head.find(':', size);
    if (colon == std::string_view::npos) {
      return reading.fail("its prefix k8s:enc: is not followed by a provider and a key name");
    }
    size = colon + 1;
  }
  out.kind = Node::Kind::object;
  reading.add(out, "encrypted").set_string(head.substr(0, size));
  reading.add(out, "size").set_literal(std::to_string(value.size() - size));
  reading.warn("the value is encrypted (" + printable_name(head.substr(0, size)) +
               "), so only the API server can read it");
}

Node read_object(std::string_view value, FieldSets field_sets, Reading& reading) {
  Node root;
  switch (form_of(value)) {
    case Form::protobuf:
      read_protobuf(value, field_sets, reading, root);
      break;
    case Form::json:
      read_json(value, 0, reading, root);
      break;
    case Form::cbor:
      read_cbor(value, 0, reading, root);
      break;
    case Form::encrypted:
      read_encrypted(value, reading, root);
      break;
    case Form::other:
      reading.fail("it is not a Kubernetes object", Code::invalid_argument);
  }
  return root;
}

// An entry of managedFields.
struct Ownership {
  std::string time;
  std::size_t field_count = 0;
};
// By manager, operation and subresource.
using Ownerships = std::map<std::array<std::string, 3>, Ownership>;

std::size_t count_nodes(const Node& node) {
  std::size_t count = 1;
  for (const Node& child : node.children) count += count_nodes(child);
  return count;
}

// Nothing if the value cannot be read.
std::optional<Ownerships> ownerships_of(std::string_view value) {
  Ownerships found;
  if (value.empty()) return found;
  Reading reading;
  const Node root = read_object(value, FieldSets::read, reading);
  const Node* metadata = root.find("metadata");
  if (!reading.is_ok() || metadata == nullptr) return {};
  const Node* entries = metadata->find("managedFields");
  if (entries == nullptr) return found;
  for (const Node& entry : entries->children) {
    const auto text = [&](std::string_view name) { return std::string{entry.string_of(name)}; };
    // A manager has an entry for each API version that it has used.
    Ownership& owned = found[{text("manager"), text("operation"), text("subresource")}];
    owned.time = std::max(owned.time, text("time"));
    if (const Node* fields = entry.find("fieldsV1")) owned.field_count += count_nodes(*fields);
  }
  return found;
}

}  // namespace

Form form_of(std::string_view value) {
  return is_json_object(value) ? Form::json : binary_form_of(value);
}

bool is_binary(std::string_view value) {
  return binary_form_of(value) != Form::other;
}

bool is_intact_envelope(std::string_view value) {
  return parse_envelope(value).has_value();
}

Result<Document> decode(std::string_view value, const Options& options) {
  Reading reading{options.nodes_max};
  Node root =
      read_object(value, options.shows_managed_fields ? FieldSets::read : FieldSets::skip, reading);
  if (Node* metadata = root.find("metadata"); metadata && metadata->kind == Node::Kind::object) {
    if (!options.shows_managed_fields) {
      std::erase_if(metadata->children, [](const Node& n) { return n.name == "managedFields"; });
    }
    if (options.resource_version != 0) {
      reading.add(*metadata, "resourceVersion")
          .set_string(std::to_string(options.resource_version));
    }
  }
  if (reading.error) return *std::move(reading.error);
  const std::size_t most = options.document_bytes_max;
  std::string text = options.format == Format::json ? to_json(root, most) : to_yaml(root, options);
  if (text.size() > most) {
    return Error{Code::resource_exhausted,
                 "its document is larger than " + std::to_string(most >> 20) + " MiB"};
  }
  return Document{std::move(text), std::move(reading.warnings)};
}

// A write renews its manager's time, which has whole seconds. Within a second, only a gain of
// fields tells the writer. A loss does not: a write takes fields from the other managers.
std::vector<std::string> managers_of_change(std::string_view before, std::string_view after) {
  const auto earlier = ownerships_of(before);
  const auto later = ownerships_of(after);
  if (!earlier || !later) return {};
  std::set<std::string> names;
  for (const auto& [who, owned] : *later) {
    const auto old = earlier->find(who);
    const bool has_written = old == earlier->end() || owned.time > old->second.time ||
                             owned.field_count > old->second.field_count;
    if (has_written && !who[0].empty()) names.insert(printable_name(who[0]));
  }
  return {names.begin(), names.end()};
}

}  // namespace quorate::kube
