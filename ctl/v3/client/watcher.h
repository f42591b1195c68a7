// Changes of a key or a range, as they happen, across lost connections.
#pragma once

#include <functional>

#include "ctl/v3/client/lasting_stream.h"

namespace quorate::ctl::v3 {

// Goes on after a broken connection with the first revision it has not seen. Thread: the client's
// loop.
class Watcher {
 public:
  // Called from the loop.
  struct Events {
    // A change, a sign of progress or, as the last event, the end: then canceled() is set and the
    // error says why. That a watch was created is not told.
    Callback<void(const pb::WatchResponse&, const Error&)> response;
  };

  // `client` outlives it. The watch leaves a member that has no leader, and tries the next one.
  Watcher(Client& client, pb::WatchCreateRequest request, Events events);

  // Asks for a sign of progress, as soon as the server knows the watch.
  void request_progress();
  // The watch ends instead, as that of etcdctl's command does.
  void end_without_leader() { stream_.end_without_leader(); }
  void hold() { stream_.hold(); }  // no more responses until release()
  void release() { stream_.release(); }

 private:
  void create();
  void on_message(const std::string& bytes);
  void on_refused(const std::string& reason);
  void on_ended(const Error& error);

  const Client& client_;
  pb::WatchCreateRequest request_;
  Events events_;
  bool is_created_ = false;
  bool wants_progress_ = false;
  LastingStream stream_;
};

// True for a sign that nothing was missed up to the header's revision.
[[nodiscard]] bool is_progress(const pb::WatchResponse& response);

enum class Visit : bool { go_on, done };
// Watches until `visit` has seen enough, which is not called from within the loop's work: it may
// make calls of its own. Errors: why the watch ended, or that the client was interrupted.
Status watch_until(Client& client, const pb::WatchCreateRequest& request,
                   const std::function<Visit(const pb::WatchResponse&)>& visit);

}  // namespace quorate::ctl::v3
