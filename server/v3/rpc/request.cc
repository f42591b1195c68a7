#include "server/v3/rpc/request.h"

#include <fmt/format.h>
#include <google/protobuf/descriptor.h>

#include "common/text/utf8.h"
#include "common/wire.h"

namespace quorate::v3 {

// No request has a string within an inner message.
std::string cause_of_unmarshal_error(std::string_view bytes,
                                     const google::protobuf::Descriptor& type) {
  wire::Reader reader{bytes};
  while (const auto field = reader.next()) {
    const auto* const known = type.FindFieldByNumber(static_cast<int>(field->number));
    if (known == nullptr || known->type() != google::protobuf::FieldDescriptor::TYPE_STRING) {
      continue;
    }
    if (!is_utf8(field->bytes)) {
      return fmt::format("the field \"{}\" is not valid UTF-8", std::string{known->name()});
    }
  }
  return std::string{kMalformedRequest};
}

}  // namespace quorate::v3
