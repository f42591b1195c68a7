#include "server/membership/ids.h"

#include <algorithm>
#include <array>
#include <chrono>

#include <openssl/evp.h>

#include "common/byte_order.h"
#include "common/ensure.h"

namespace quorate::membership {
namespace {

// The first eight bytes of the SHA-1 of `bytes`, most significant first. SHA-1 protects no secret
// here. It is used only because the ids of existing clusters were made with it.
std::uint64_t short_hash(std::string_view bytes) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest;
  unsigned size = 0;
  const int done =
      EVP_Digest(bytes.data(), bytes.size(), digest.data(), &size, EVP_sha1(), nullptr);
  ENSURE(done == 1);
  ENSURE(size == 20);
  return get_big_endian<std::uint64_t>(reinterpret_cast<const char*>(digest.data()));
}

std::string joined(std::vector<Url> urls) {
  std::sort(urls.begin(), urls.end());
  std::string all;
  for (const Url& url : urls) all += url.text();
  return all;
}

}  // namespace

MemberId initial_member_id(std::vector<Url> peer_urls, std::string_view token) {
  return MemberId{short_hash(joined(std::move(peer_urls)).append(token))};
}

MemberId added_member_id(std::vector<Url> peer_urls, Clock::Wall now) {
  const std::chrono::nanoseconds time = now.time_since_epoch();
  return MemberId{short_hash(joined(std::move(peer_urls)) + std::to_string(time.count()))};
}

ClusterId cluster_id(std::vector<MemberId> initial_members) {
  std::sort(initial_members.begin(), initial_members.end());
  std::string bytes;
  for (const MemberId id : initial_members) append_big_endian(id.value(), bytes);
  return ClusterId{short_hash(bytes)};
}

}  // namespace quorate::membership
