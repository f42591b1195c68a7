#include "ctl/offline/wrapped_snapshot.h"

#include <optional>

#include <fmt/format.h>

#include "common/pack/unpacker.h"

namespace quorate::ctl::offline {
namespace {

struct Wrapper {
  std::string description;
  std::string filter;  // empty if we can read the content
  std::string_view note{};
};

constexpr std::string_view kTarFilter = "tar -xOf -";

// The packet with the session key comes first: its tag, length and version (RFC 4880 §5.1, §5.3).
bool is_openpgp(std::string_view head) {
  return head.starts_with("-----BEGIN PGP MESSAGE") || (head[0] == '\x8c' && head[2] == 4) ||
         (head[0] == '\x84' && head[2] == 3) || (head[0] == '\x85' && head[3] == 3);
}

std::optional<Wrapper> wrapper_of(std::string_view head) {
  // The first page of a member's database may hold any text.
  if (head.starts_with("SQLite format 3")) return {};
  if (head.substr(257, 5) == "ustar") {
    return Wrapper{"a tar archive", std::string{kTarFilter},
                   ". If it holds several files, run `tar -xf FILE` in an empty directory instead, "
                   "and name the snapshot or the directory that comes out"};
  }
  if (head.starts_with('{') && head.find("\"result\"") != std::string_view::npos &&
      head.find("\"blob\"") != std::string_view::npos) {
    return Wrapper{"the JSON response of POST /v3/maintenance/snapshot",
                   "jq -r .result.blob | base64 -d"};
  }
  // The beginnings of bbolt, gzip, zstd and age.
  for (const char* begin : {"AAAAAAAAAAAEAAAAAAAAAO3aDO0", "H4sI", "KLUv/", "YWdlLWVuY3J5"}) {
    if (head.starts_with(begin)) return Wrapper{"encoded in base64", "base64 -di"};
  }
  if (is_openpgp(head)) return Wrapper{"encrypted with OpenPGP", "gpg -d"};
  if (head.starts_with("Salted__")) {
    return Wrapper{"encrypted with OpenSSL", "openssl enc -d",
                   ". Give openssl the cipher and the options that encrypted the file"};
  }
  if (pack::is_packed(head)) return Wrapper{"packed more than once", {}};
  return {};
}

// After age, the next attempt names the next step, because a compression may lie in between.
std::string pipeline_of(const std::string& packing, const std::string& filter) {
  if (packing.empty()) return filter;
  if (packing == "age") return "age -d -i IDENTITY";
  if (filter == kTarFilter) return fmt::format("tar --{} -xOf -", packing);
  return packing + " -dc" + (filter.empty() ? "" : " | " + filter);
}

}  // namespace

Status refuse_wrapped(const std::string& name, std::string_view head, const std::string& packing) {
  const auto wrapper = wrapper_of(head);
  if (!wrapper) return {};
  return Error{
      Code::invalid_argument,
      fmt::format("{}: it is {}: pipe it through `{}`, and use - as the file name{}", name,
                  wrapper->description, pipeline_of(packing, wrapper->filter), wrapper->note)};
}

}  // namespace quorate::ctl::offline
