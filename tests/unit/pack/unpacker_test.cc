// tests/system/backup/bucket_commands_test.py compares these formats with the programs age and
// zstd.
#include <fstream>

#include <doctest/doctest.h>

#include "common/rng.h"
#include "tests/unit/common/temp_dir.h"
#include "tests/unit/pack/streams.h"

using namespace quorate;
using namespace quorate::test;

namespace {

std::string noise(std::size_t size) {
  Rng rng{1};
  std::string bytes(size, '\0');
  for (char& byte : bytes) byte = static_cast<char>(rng.next());
  return bytes;
}

}  // namespace

TEST_CASE("bzip2 is told from text that begins like it") {
  CHECK(pack::is_packed("BZh91AY&SY"));                    // echo a | bzip2
  CHECK(pack::is_packed("BZh9\x17\x72\x45\x38\x50\x90"));  // bzip2 </dev/null
  CHECK_FALSE(pack::is_packed("BZh9=a longer value"));
  CHECK_FALSE(pack::is_packed("BZh"));
}

TEST_CASE("each format returns its input, at the edges of chunks and buffers too") {
  for (const std::size_t size : {0, 1, 65'535, 65'536, 65'537, 131'072, 262'144, 524'289}) {
    for (const std::string& plain : {noise(size), std::string(size, 'x')}) {
      for (const Format format : kFormats) {
        CAPTURE(size);
        CAPTURE(format);
        const std::string bytes = packed(format, plain);
        CHECK((unpacked(bytes, size < 2 ? 1 : 4099).value() == plain));
        CHECK((unpacked(bytes, SIZE_MAX).value() == plain));
      }
    }
  }
}

TEST_CASE("a truncated stream and a stream with extra bytes are corrupt") {
  for (const Format format : kFormats) {
    CAPTURE(format);
    const std::string bytes = packed(format, noise(40));
    for (std::size_t size = pack::kMagicBytes; size < bytes.size(); ++size) {
      CHECK(unpacked(bytes.substr(0, size), 7).error().code == Code::data_loss);
    }
    CHECK(unpacked(bytes + "extra", 7).error().code == Code::data_loss);
  }
}

TEST_CASE("an encrypted stream cannot lose or swap whole chunks") {
  constexpr std::size_t kSealed = 65'536 + 16;
  const std::string bytes = packed(Format::age, noise(3 * 65'536));
  const std::string head = bytes.substr(0, bytes.size() - 3 * kSealed);
  const auto with = [&](std::initializer_list<std::size_t> chunks) {
    std::string changed = head;
    for (const std::size_t at : chunks)
      changed += bytes.substr(head.size() + at * kSealed, kSealed);
    return unpacked(changed, 4099).has_value();
  };
  CHECK(with({0, 1, 2}));
  CHECK_FALSE(with({0, 1}));
  CHECK_FALSE(with({0, 2}));
  CHECK_FALSE(with({1, 0, 2}));
}

TEST_CASE("no bit of an encrypted stream can change unnoticed") {
  const std::string bytes = packed(Format::age, "secret");
  for (std::size_t at = pack::kMagicBytes; at < bytes.size(); ++at) {
    std::string changed = bytes;
    changed[at] = static_cast<char>(changed[at] ^ 1 << at % 8);
    CHECK_FALSE(unpacked(changed, SIZE_MAX).has_value());
  }
}

TEST_CASE("a wrong key is not reported as corruption") {
  const std::string bytes = packed(Format::zstd_in_age, "secret");
  std::vector<pack::Identity> identities{{std::string(32, 'k')}};
  CHECK(unpacked(bytes, 7, &identities).error().code == Code::permission_denied);
  CHECK(unpacked(bytes, 7, nullptr).error().code == Code::invalid_argument);
  identities.push_back(kIdentities[0]);
  CHECK(unpacked(bytes, 7, &identities).value() == "secret");
}

TEST_CASE("joined streams are read as one, and plain bytes pass") {
  for (const Format format : {Format::gzip, Format::zstd}) {
    CHECK(unpacked(packed(format, "one") + packed(format, "two"), 1).value() == "onetwo");
  }
  CHECK(unpacked("plain", 1).value() == "plain");
}

TEST_CASE("the keys of age-keygen work, and no error quotes a secret key") {
  const std::string recipient = "age14qfm3m9vnddw9e0x8urn58qa7rr8s54jk2fmgzf0trm03dcnlqjsa7t3hp";
  const std::string identity =
      "AGE-SECRET-KEY-1GV55UUM5QDCVXE0SL8M9ZK0MH7KRNP3D55NJGGF630DFLT6WPSVS22CREM";
  const TempDir directory;
  std::ofstream{directory.file("key")} << "# a comment\r\n" << identity << "\r\n";
  const auto identities = pack::read_identities({directory.file("key")}).value();
  std::string bytes;
  pack::Encryptor encryptor{pack::read_recipients({recipient}).value(),
                            [&](std::string_view chunk) {
                              bytes += chunk;
                              return Status{};
                            }};
  REQUIRE(encryptor.add("secret").has_value());
  REQUIRE(encryptor.finish().has_value());
  CHECK(unpacked(bytes, 7, &identities).value() == "secret");

  for (std::size_t at = 4; at < recipient.size(); ++at) {
    std::string mistyped = recipient;
    mistyped[at] = mistyped[at] == 'q' ? 'p' : 'q';
    CHECK_FALSE(pack::read_recipients({mistyped}).has_value());
  }
  for (const std::string& item : {identity, directory.file("key")}) {
    CHECK_FALSE(pack::has_secret_key(pack::read_recipients({item}).error().message));
  }
  CHECK_FALSE(pack::has_secret_key(pack::read_identities({identity}).error().message));
}
