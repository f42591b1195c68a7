// The trailer of etcd's snapshot files: the SHA-256 of all preceding bytes, as 32 raw bytes. A
// database's length is a multiple of 512, so a file's length shows whether it has a trailer.
#pragma once

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace quorate::boltfile {

constexpr std::size_t kTrailerBytes = 32;

[[nodiscard]] constexpr bool has_trailer(std::uint64_t file_bytes) {
  return file_bytes % 512 == kTrailerBytes;
}

// SHA-256 (FIPS 180-4), computed incrementally.
class Sha256 {
 public:
  using Digest = std::array<unsigned char, kTrailerBytes>;

  Sha256();
  ~Sha256();
  Sha256(Sha256&&) noexcept;
  Sha256& operator=(Sha256&&) noexcept;

  void add(std::string_view bytes);
  [[nodiscard]] Digest finish();  // once, at the end

 private:
  struct State;
  std::unique_ptr<State> state_;
};

// The hash in the file's last bytes and the hash of its content. They should be equal.
struct Trailer {
  Sha256::Digest stored;
  Sha256::Digest computed;
};
// `file` is the whole file. Returns nothing if the file has no trailer.
[[nodiscard]] std::optional<Trailer> read_trailer(std::string_view file);

}  // namespace quorate::boltfile
