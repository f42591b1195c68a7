#include "common/parse_message.h"

#include <limits>

#include <google/protobuf/io/coded_stream.h>
#include <google/protobuf/message_lite.h>
#include <google/protobuf/stubs/common.h>

// Since version 22, protobuf logs through Abseil.
#if GOOGLE_PROTOBUF_VERSION >= 4022000
#include <absl/log/globals.h>
#else
#include <google/protobuf/stubs/logging.h>
#endif

namespace quorate {

bool parse_message(std::string_view bytes, google::protobuf::MessageLite& out) {
  constexpr int kDepthMax = 300;
  if (bytes.size() > static_cast<std::size_t>(std::numeric_limits<int>::max())) return false;
  google::protobuf::io::CodedInputStream input{reinterpret_cast<const unsigned char*>(bytes.data()),
                                               static_cast<int>(bytes.size())};
  input.SetRecursionLimit(kDepthMax);
  return out.ParseFromCodedStream(&input) && input.ConsumedEntireMessage();
}

void print_no_parse_errors() {
#if GOOGLE_PROTOBUF_VERSION >= 4022000
  absl::SetMinLogLevel(absl::LogSeverityAtLeast::kFatal);
#else
  google::protobuf::SetLogHandler(nullptr);
#endif
}

}  // namespace quorate
