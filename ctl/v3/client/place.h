// A place in the queue for a lock or an election. The queue consists of the keys NAME/LEASE, in
// order of creation. The owner of the first key holds the lock NAME, or leads the election NAME.
#pragma once

#include <cstdint>
#include <string>

#include "ctl/v3/client/session.h"

namespace quorate::ctl::v3 {

// one_below() makes a request for the first or the last created key below a prefix.
enum class Created : bool { first, last };
[[nodiscard]] pb::RangeRequest one_below(const std::string& prefix, Created which);

// Thread: the client's loop.
class Place {
 public:
  // Puts the key, with the session's lease. `client` and `session` must outlive the place.
  static Outcome<Place> take(Client& client, const Session& session, const std::string& name,
                             const std::string& value);

  // Waits until the place is first in the queue. Fails if the client is interrupted, or if the
  // session loses its lease, which deletes the key.
  Outcome<> wait();
  // Deletes the key.
  Outcome<> leave(Deadline deadline);

  [[nodiscard]] const std::string& key() const { return key_; }
  // The store's revision when the place became first in the queue.
  [[nodiscard]] std::int64_t revision() const { return revision_; }

 private:
  Place(Client& client, const Session& session, const std::string& name);
  Outcome<> enter(const std::string& value);
  Outcome<> wait_for_deletion(const std::string& key, std::int64_t after_revision);
  [[nodiscard]] Failure failure(const Error& error) const;

  Client* client_;
  const Session* session_;
  std::string prefix_;
  std::string key_;
  std::int64_t created_ = 0;  // the key's create revision
  std::int64_t revision_ = 0;
  bool is_first_ = false;
};

}  // namespace quorate::ctl::v3
