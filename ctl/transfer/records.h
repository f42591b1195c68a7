// Makes entries of records. Their fields tell which program wrote them, and so what is in base64:
//
//   export              {"key": "a", "value": "1", "ttl": 60}, or key_base64 and value_base64
//   consul kv export    {"key": "a", "flags": 0, "value": "MQ=="}
//   Consul's /v1/kv/    {"Key": "a", "Flags": 0, "Value": "MQ==", "ModifyIndex": 7}
//   get -w json         {"key": "YQ==", "create_revision": 7, "mod_revision": 7, "value": "MQ=="}
//   a page of /kv/      {"key": "a", "value": "1", "create_revision": 7, "mod_revision": 7}
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "ctl/transfer/read/entry.h"

namespace quorate::ctl::transfer {

inline constexpr std::string_view kRecordAdvice = R"(a record needs both "key" and "value")";

struct Member {
  std::string name;
  std::optional<std::string> value;  // empty for null
  std::uint64_t line = 0;
};

enum class Dialect : std::uint8_t { own, consul, consul_api, etcd, page };

// True if an object with these members is meant as a record.
[[nodiscard]] bool is_record(const std::vector<Member>& members);

// Reads the records of one file.
class Records {
 public:
  // `known` is set if --format or the object around the record tells the dialect.
  Result<Entry> read(std::vector<Member> members, std::uint64_t line, std::optional<Dialect> known);

  // Call both after the last record.
  [[nodiscard]] Status finish() const;
  [[nodiscard]] std::vector<std::string> warnings() const;

 private:
  Result<Dialect> dialect_of(const std::vector<Member>& members, std::uint64_t line);
  Status check_dialect(Dialect dialect, std::uint64_t line);
  void note_plain_value(const std::string& value);

  std::optional<Dialect> dialect_;  // of the first record
  std::uint64_t first_line_ = 0;
  // Of the records that may be etcd's, but lack the response around them.
  std::optional<std::uint64_t> bare_line_;
  std::size_t bare_key_bytes_ = 0;
  bool has_values_ = false;
  std::uint64_t flagged_ = 0;     // records with flags of Consul
  std::size_t base64_bytes_ = 0;  // of plain values that look like text in base64
  bool has_other_values_ = false;
};

}  // namespace quorate::ctl::transfer
