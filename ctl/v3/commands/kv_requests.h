// Builds the requests of get, put and del from flags and arguments, for the commands themselves and
// for the lines of a transaction.
#pragma once

#include <cstdint>
#include <iosfwd>
#include <string>
#include <vector>

#include "ctl/shell/failure.h"
#include "ctl/shell/flag_set.h"
#include "ctl/shell/io/terminal.h"
#include "proto/rpc.pb.h"

namespace quorate::ctl::v3 {

namespace pb = etcdserverpb;

// A condition of `put`, `del` or `txn --must-succeed` does not hold.
inline constexpr int kExitUnmetCondition = 9;

// "l" is linearizable (false), "s" serializable (true).
Outcome<bool> is_serializable(const std::string& consistency);

// Checks the command line of a command with --pattern.
struct ExcludedFlag {
  const char* name;
  bool is_set;
};
Outcome<> check_pattern(const std::vector<std::string>& args,
                        const std::vector<ExcludedFlag>& excluded);

struct GetFlags {
  std::string consistency = "l";
  std::string order;
  std::string sort_by;
  std::int64_t limit = 0;
  bool prefix = false;
  bool from_key = false;
  std::int64_t rev = 0;
  bool keys_only = false;
  bool count_only = false;
  bool print_value_only = false;
  std::int64_t min_create_rev = 0;
  std::int64_t max_create_rev = 0;
  std::int64_t min_mod_rev = 0;
  std::int64_t max_mod_rev = 0;
  bool stream = false;

  void declare(FlagSet& flags);
  [[nodiscard]] Outcome<pb::RangeRequest> request(const std::vector<std::string>& args) const;
};

// "NAME has more than N bytes", with advice.
[[nodiscard]] std::string too_large_text(const std::string& name, std::size_t bytes_max);

struct PutFlags {
  std::string lease = "0";
  bool prev_kv = false;
  bool ignore_value = false;
  bool ignore_lease = false;
  std::size_t input_bytes_max = kInputBytesMax;  // 0: the value is never read from standard input

  void declare(FlagSet& flags);
  // Reads the value when it is not among the arguments.
  [[nodiscard]] Outcome<pb::PutRequest> request(const std::vector<std::string>& args) const;
};

struct DelFlags {
  bool prefix = false;
  bool prev_kv = false;
  bool from_key = false;
  bool range = false;
  bool is_dry_run = false;  // so there is nothing to cancel

  void declare(FlagSet& flags);
  // For a range without --range, warns on `err` and waits two seconds so that the user can cancel.
  [[nodiscard]] Outcome<pb::DeleteRangeRequest> request(const std::vector<std::string>& args,
                                                        std::ostream& err) const;
};

}  // namespace quorate::ctl::v3
