#include "ctl/transfer/spool.h"

#include <algorithm>
#include <cstring>
#include <numeric>

#include <fmt/format.h>

#include "common/fs/durable.h"

namespace quorate::ctl::transfer {
namespace {

constexpr std::size_t kChunkBytes = std::size_t{4} << 20;

// The key and the value follow it.
struct SpoolHeader {
  std::size_t key_bytes;
  std::size_t value_bytes;
  std::int64_t ttl_seconds;
  std::uint64_t line;
  std::uint64_t layer;
};

Status take_chunk(std::string_view chunk, const TakeEntry& take) {
  while (!chunk.empty()) {
    SpoolHeader header{};
    std::memcpy(&header, chunk.data(), sizeof header);
    chunk.remove_prefix(sizeof header);
    Status taken = take({std::string{chunk.substr(0, header.key_bytes)},
                         std::string{chunk.substr(header.key_bytes, header.value_bytes)},
                         header.ttl_seconds, header.line, false, header.layer});
    if (!taken) return taken;
    chunk.remove_prefix(header.key_bytes + header.value_bytes);
  }
  return {};
}

}  // namespace

Status Spool::add(const Entry& entry) {
  const SpoolHeader header{entry.key.size(), entry.value.size(), entry.ttl_seconds, entry.line,
                           entry.layer};
  chunk_.append(reinterpret_cast<const char*>(&header), sizeof header);
  chunk_.append(entry.key).append(entry.value);
  ++count_;
  is_ascending_ = is_ascending_ && entry.key > last_key_;
  last_key_ = entry.key;
  return chunk_.size() >= kChunkBytes ? write_chunk() : Status{};
}

Status Spool::write_chunk() {
  Status written = file_.is_open() ? Status{} : file_.create_in(directory_);
  if (written) written = file_.append(chunk_);
  if (!written) return failure(written.error());
  chunk_sizes_.push_back(chunk_.size());
  chunk_.clear();
  return {};
}

Status Spool::sort() {
  if (is_ascending_ || !sorted_.empty()) return {};
  std::vector<std::pair<std::string, Place>> places;
  places.reserve(count());
  std::uint64_t position = 0;
  std::uint64_t offset = 0;
  Status read = for_each_added([&](Entry&& entry) -> Status {
    const Place place{offset, sizeof(SpoolHeader) + entry.key.size() + entry.value.size()};
    if (!dropped_.contains(position++)) places.emplace_back(std::move(entry.key), place);
    offset += place.bytes;
    return {};
  });
  if (!read) return read;
  std::ranges::stable_sort(places, [](const auto& a, const auto& b) { return a.first < b.first; });
  for (const auto& [key, place] : places) sorted_.push_back(place);
  return {};
}

Status Spool::for_each(const TakeEntry& take) const {
  if (sorted_.empty()) {
    std::uint64_t position = 0;
    return for_each_added([&](Entry&& entry) {
      return dropped_.contains(position++) ? Status{} : take(std::move(entry));
    });
  }
  const auto file_bytes =
      std::accumulate(chunk_sizes_.begin(), chunk_sizes_.end(), std::uint64_t{0});
  std::string bytes;
  for (const Place& place : sorted_) {
    if (place.offset >= file_bytes) {
      bytes.assign(chunk_, place.offset - file_bytes, place.bytes);
    } else {
      bytes.resize(place.bytes);
      if (const Status read = file_.read(place.offset, bytes); !read) return failure(read.error());
    }
    if (Status taken = take_chunk(bytes, take); !taken) return taken;
  }
  return {};
}

Status Spool::for_each_added(const TakeEntry& take) const {
  std::string chunk;
  std::uint64_t offset = 0;
  for (const std::size_t size : chunk_sizes_) {
    chunk.resize(size);
    if (const Status read = file_.read(offset, chunk); !read) return failure(read.error());
    offset += size;
    if (Status taken = take_chunk(chunk, take); !taken) return taken;
  }
  return take_chunk(chunk_, take);
}

Error Spool::failure(const Error& cause) const {
  return {Code::unknown,
          fmt::format("cannot keep a temporary file in {}: {}; set TMPDIR to another directory",
                      directory_, system_reason(cause))};
}

}  // namespace quorate::ctl::transfer
