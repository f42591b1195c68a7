// Builds values as Kubernetes stores them.
#pragma once

#include <string>
#include <string_view>

#include "common/wire.h"

namespace quorate::kube {

inline std::string field(std::uint32_t number, std::string_view bytes) {
  std::string out;
  wire::append_bytes(number, bytes, out);
  return out;
}

inline std::string envelope(std::string_view api_version, std::string_view kind,
                            std::string_view object) {
  return std::string{"k8s\0", 4} + field(1, field(1, api_version) + field(2, kind)) +
         field(2, object) + field(3, "") + field(4, "");
}

// An entry of managedFields, as a field of the metadata.
inline std::string managed(std::string_view manager, char seconds, std::string_view fields) {
  return field(17, field(1, manager) + field(2, "Update") + field(4, std::string{'\x08', seconds}) +
                       field(7, field(1, fields)));
}

}  // namespace quorate::kube
