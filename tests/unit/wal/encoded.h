// Encodes records into a string, so that tests can join and corrupt them.
#pragma once

#include <string>
#include <string_view>

#include "server/wal/format.h"

namespace quorate::wal {

struct Text final : ByteSink {
  void append(std::string_view bytes) override { text += bytes; }
  std::string text;
};

inline std::string encoded(const raft::Persist& batch) {
  Text text;
  encode(batch, text);
  return text.text;
}

}  // namespace quorate::wal
