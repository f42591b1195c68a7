// Reads the values that Kubernetes' API server stores, and prints them as `kubectl get` does.
//
// A document has what is stored, without the defaults that an API server may add when it reads.
// Any bytes are safe. Documents, warnings, errors and names have no control characters except the
// documents' newlines, and tabs with is_for_diff. Time and memory are linear in the value's size,
// and limited.
// Thread: any. The functions share no state.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/result.h"

namespace quorate::kube {

enum class Form : std::uint8_t {
  other,      // not from Kubernetes
  protobuf,   // "k8s\0" and an envelope
  json,       // an object with apiVersion and kind, or the broken beginning of one
  cbor,       // d9 d9 f7
  encrypted,  // "k8s:enc:PROVIDER:VERSION:KEY:" and ciphertext
};

// Looks at the first bytes. Only a value that begins with '{' is read to its end.
[[nodiscard]] Form form_of(std::string_view value);

// Whether the value is in one of the forms that are not text. Looks only at the first bytes.
[[nodiscard]] bool is_binary(std::string_view value);

// Whether the value is "k8s\0" and a whole envelope. Does not read the object inside.
[[nodiscard]] bool is_intact_envelope(std::string_view value);

enum class Format : std::uint8_t { yaml, json };

// A value of etcd's default maximum size, 1.5 MiB, has fewer.
inline constexpr std::size_t kNodesMax = 1'000'000;
inline constexpr std::size_t kDocumentBytesMax = std::size_t{64} << 20;

struct Options {
  Format format = Format::yaml;
  bool shows_managed_fields = false;  // kubectl's --show-managed-fields
  // kubectl reflows a file with a tab as one quoted string, so one new line moves all later breaks.
  // With this option, the YAML keeps the lines of every string. It has the same meaning.
  bool is_for_diff = false;
  // The API server does not store metadata.resourceVersion, but takes the key's mod revision.
  // With 0 the document has none, so it can be compared with others, and applied over them.
  std::int64_t resource_version = 0;
  std::size_t nodes_max = kNodesMax;  // each takes up to 300 bytes
  std::size_t document_bytes_max = kDocumentBytesMax;
};

struct Document {
  std::string text;  // ends with a line end; YAML has no "---"
  // Such as an unknown kind or field. They do not name the object, so equal ones can be merged.
  std::vector<std::string> warnings;
};

// An encrypted value gives a warning, and a document with its prefix and its ciphertext's size.
// Errors: invalid_argument for Form::other, data_loss for a broken value, and resource_exhausted
// beyond the limits. Their messages can follow "cannot decode KEY: ".
Result<Document> decode(std::string_view value, const Options& options = {});

// The managers, such as "kubectl-edit", that turned `before` into `after`; usually one. Empty if
// managedFields does not tell. `before` is empty for a new object.
[[nodiscard]] std::vector<std::string> managers_of_change(std::string_view before,
                                                          std::string_view after);

}  // namespace quorate::kube
