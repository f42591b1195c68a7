// One member with its clients and its disk, which a test drives step by step.
#pragma once

#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "server/replica/replica.h"
#include "tests/unit/auth/store_world.h"
#include "tests/unit/common/fake_clock.h"
#include "tests/unit/replica/hand_ports.h"
#include "tests/unit/replica/request_of.h"

namespace quorate::replica::testing {

// The result of a command; shared with the callback that the replica holds.
struct Response {
  int times = 0;  // how often the callback ran
  std::optional<Result<Applied>> result;

  [[nodiscard]] bool is_there() const { return times == 1; }
  [[nodiscard]] std::string error() const;  // "none yet", "ok" or the error's text
  [[nodiscard]] std::int64_t revision() const { return (*result)->revision.value(); }
};
using ResponsePtr = std::shared_ptr<Response>;

struct ReadResponse {
  int times = 0;
  std::string error = "none yet";  // "ok" once the read may go ahead
};
using ReadResponsePtr = std::shared_ptr<ReadResponse>;

class HandMember {
 public:
  struct Options {
    Config config;
    std::set<std::uint64_t> voters{1};
  };

  HandMember();  // the only member of its cluster
  explicit HandMember(const Options& options);

  // Starts on what the disk holds.
  void start();
  // Loses everything that is not on the disk, and starts.
  void restart();
  // Runs until nothing is left to do.
  void run();
  // Like run(), but the backend completes no reads or writes.
  void run_without_backend();
  void flush() { replica->flush(); }
  void tick(int times = 1);

  ResponsePtr put(std::string_view key, std::string_view value);
  ResponsePtr put(const etcdserverpb::PutRequest& request, const auth::Identity& who = {});
  ResponsePtr txn(const etcdserverpb::TxnRequest& request);
  ResponsePtr compact(std::int64_t revision);
  ResponsePtr remove(std::string_view key);
  ResponsePtr grant_lease(std::int64_t id, std::int64_t ttl = 100);
  ResponsePtr alarm(etcdserverpb::AlarmRequest::AlarmAction action, etcdserverpb::AlarmType type,
                    MemberId member = MemberId{1});
  template <class Message>
  ResponsePtr propose(const auth::Identity& who, const Message& request) {
    return propose(who, request_of(request), request.SerializeAsString());
  }
  ReadResponsePtr confirm_read();

  // "key=value@mod" of every key that exists, in order, as clients would read it.
  std::string read_all();

  Options options;
  HandLog log;
  HandBackend backend;
  HandPeers peers;
  HandTasks tasks;
  FakeClock clock;
  auth::SeededSecrets secrets{1};
  auth::SimpleTokens tokens{clock, secrets, std::chrono::seconds{300}};
  bool is_ready = false;
  std::unique_ptr<Replica> replica;

 private:
  ResponsePtr propose(const auth::Identity& who, Request request, std::string_view wire);
  void write_bootstrap();
  [[nodiscard]] raft::Restored restored() const;

  std::uint64_t starts_ = 0;
};

// Collects the results of a range read, in the order of arrival.
class Consumer final : public RangeConsumer {
 public:
  void on_begin(Revision newest, Revision at) override;
  [[nodiscard]] bool has_capacity() override { return true; }
  bool on_rows(std::span<const mvcc::RowPtr> rows) override;
  void on_done(std::int64_t count, bool has_more) override;
  void on_failed(const Error& error) override;

  bool is_greedy = true;  // false: one chunk at a time
  std::string begun;      // "at/newest"
  std::vector<std::string> keys;
  std::vector<std::string> values;
  std::string end;  // "count", "count more" or the error
};

[[nodiscard]] RangeQuery everything();
[[nodiscard]] etcdserverpb::TxnRequest put_if_value(std::string_view key, std::string_view is,
                                                    std::string_view then);

}  // namespace quorate::replica::testing
