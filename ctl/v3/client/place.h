// A place in the queue for a lock or an election. The queue consists of the keys NAME/LEASE, in
// order of creation. The owner of the first key holds the lock NAME, or leads the election NAME.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "ctl/v3/client/claim.h"
#include "ctl/v3/client/session.h"
#include "ctl/v3/client/watcher.h"

namespace quorate::ctl::v3 {

// one_below() makes a request for the first or the last created key below a prefix.
enum class Created : bool { first, last };
[[nodiscard]] pb::RangeRequest one_below(const std::string& prefix, Created which);

// The client should be interrupted when has_failed(). Thread: the client's loop.
class Place final : public Claim {
 public:
  // `client` and `session` must outlive the place.
  Place(Client& client, const Session& session, const std::string& name);
  Place(const Place&) = delete;
  Place& operator=(const Place&) = delete;

  // Puts the key, with the session's lease, and watches it from then on.
  Outcome<> enter(const std::string& value, Deadline deadline);
  // Waits until the place is first in the queue. Fails if the client is interrupted.
  // Names each foreign key in the way on `warnings`, which may be null.
  Outcome<> wait(std::ostream* warnings);
  // Waits until the lease has at least half of its TTL left. Fails likewise.
  Outcome<> await_renewal();
  // Shows the key, and waits until the client is interrupted. Fails as soon as another place may
  // be first. Requires: wait() succeeded.
  using Show = std::function<Outcome<>(const pb::RangeResponse&)>;
  Outcome<> hold(const Show& show);
  void run_until(const std::function<bool()>& done) override { session_.run_until(done); }
  Outcome<Found> leave(Deadline deadline) override;  // deletes the key

  [[nodiscard]] std::chrono::nanoseconds ttl() const override { return session_.ttl(); }
  [[nodiscard]] BootTime expiry() const override { return session_.expiry(); }
  // True if the server has said that the key or the lease is gone.
  [[nodiscard]] bool is_gone() const override;
  // True if the place is gone, or its lease cannot be renewed.
  [[nodiscard]] bool has_failed() const;
  [[nodiscard]] std::string failure_text() const override;

  // Describes a key that is ahead in the queue, but is not NAME/LEASE. Empty if none is known.
  [[nodiscard]] std::string foreign_key_text() const;

  [[nodiscard]] const std::string& key() const { return key_; }
  // The store's revision when the place became first in the queue.
  [[nodiscard]] std::int64_t revision() const { return revision_; }

 private:
  Outcome<pb::RangeResponse> read_key();
  void note_key(const pb::RangeResponse& found);
  void note_ahead(const mvccpb::KeyValue& ahead);
  void watch_key(std::int64_t after_revision);
  void watch_key_again();
  Outcome<> wait_for_deletion(const std::string& key, std::int64_t after_revision);
  [[nodiscard]] Failure failure(const Error& error) const;

  Client& client_;
  const Session& session_;
  const std::string prefix_;
  const std::string key_;
  std::int64_t created_ = 0;  // the key's create revision
  std::int64_t revision_ = 0;
  bool is_first_ = false;
  bool is_deleted_ = false;
  bool is_overdue_ = false;  // hold() has seen the session's expiry pass
  std::optional<mvccpb::KeyValue> foreign_;
  std::optional<Watcher> watcher_;
  Timer pause_;                               // before watch_key_again() reads the key
  std::unique_ptr<client::Pending> reading_;  // that read
};

}  // namespace quorate::ctl::v3
