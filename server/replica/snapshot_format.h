// How a whole state travels from one member to another.
#pragma once

#include <cstdint>

namespace quorate::replica {

enum class SnapshotFormat : std::uint8_t {
  etcd,    // etcd's file: every member understands it
  sqlite,  // the table's own file: nothing to convert, for members with the same format
};

}  // namespace quorate::replica
