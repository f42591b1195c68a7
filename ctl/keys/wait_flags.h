// --wait and --if-value of `get`: they watch until a key exists, or has a value.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "ctl/browse/source_flags.h"
#include "ctl/shell/command.h"

namespace quorate::ctl::keys {

namespace pb = etcdserverpb;

class WaitFlags {
 public:
  // Adds the flags. The command must outlive this object.
  explicit WaitFlags(Command& command);
  WaitFlags(const WaitFlags&) = delete;
  WaitFlags& operator=(const WaitFlags&) = delete;

  // The keys of a `get`.
  struct Keys {
    pb::RangeRequest request;
    bool is_pattern = false;  // the request's key
  };

  [[nodiscard]] bool is_set() const { return time_.has_value(); }
  [[nodiscard]] Outcome<> check(const Keys& keys) const;

  // Starts the time of --wait, if it is set, and calls `plain`. The login waits as long for a
  // server. Requires: the context's client_config() succeeded.
  Outcome<std::unique_ptr<v3::Client>> connect(v3::Context& context,
                                               browse::SourceFlags::Connect plain);
  // Returns a revision at which a wanted key exists. When the time is up, it reads once more, and
  // fails with kExitNoKey only if that read confirms the lack. Requires: connect() made the client.
  Outcome<std::int64_t> wait(v3::Context& context, browse::Store& store, const Keys& keys,
                             const std::string& typed_key) const;

 private:
  struct Look {
    bool is_found;
    std::int64_t revision;  // that was read
  };

  [[nodiscard]] bool has(const std::string& flag) const {
    return command_.find_flag(flag)->was_given;
  }
  [[nodiscard]] bool has_wanted_value(const mvccpb::KeyValue& kv) const {
    return !has("--if-value") || kv.value() == value_;
  }
  [[nodiscard]] bool is_late() const { return std::chrono::steady_clock::now() >= until_; }
  [[nodiscard]] Failure no_response(const std::string& cause) const;
  Outcome<> pause_after(v3::Client& client, const Error& error) const;
  Result<Look> look(v3::Context& context, browse::Store& store, const Keys& keys,
                    std::int64_t revision) const;

  const Command& command_;
  std::optional<std::chrono::nanoseconds> time_;
  std::string value_;
  EventLoop::Instant until_;
};

}  // namespace quorate::ctl::keys
