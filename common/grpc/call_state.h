// The channel's side of a call: the messages sent, the link in use and the caller's events.
//
//   waiting --attach--> running --finish--> finished
//      ^                   |
//      +----- refused -----+   the server did not start the call, so the call is retried
//
// Thread: the loop's thread.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "common/grpc/call.h"
#include "common/grpc/h2_client.h"
#include "common/sys/event_loop.h"

namespace quorate::grpc {

class Link;

class CallState : public std::enable_shared_from_this<CallState> {
 public:
  // The channel. If it is destroyed before a call has ended, it calls abandon() on the call.
  class Host {
   public:
    virtual ~Host() = default;
    virtual EventLoop& loop() = 0;
    virtual std::size_t send_bytes_max() const = 0;
    virtual void begin_again(const std::shared_ptr<CallState>& call) = 0;
    virtual void ended(const std::shared_ptr<CallState>& call) = 0;
  };

  CallState(Host& host, std::string_view method, const CallOptions& options, CallEvents events);

  // ---- From the channel

  void start_deadline();
  void attach(Link& link, StreamNumber stream);  // sends the queued messages
  void detach();                                 // the link is going away with its stream
  void deliver();                  // passes newly received data to the caller's events
  void finish(Finished finished);  // from the loop only
  void finish_soon(Error error);
  [[nodiscard]] const std::string& method() const { return method_; }
  [[nodiscard]] const CallOptions& options() const { return options_; }

  // ---- From the handle

  void send(std::string_view message);
  void end_sending();
  void hold();
  void release();
  void abandon();
  [[nodiscard]] bool is_finished() const { return is_finished_; }
  [[nodiscard]] std::size_t unsent_bytes() const;

 private:
  // The limit of attempts, so that a call is not retried for ever if the servers always refuse it.
  static constexpr int kAttemptsMax = 5;
  // A call that has sent more than this cannot be retried.
  static constexpr std::size_t kReplayBytesMax = std::size_t{4} << 20;

  void deliver_soon();
  bool deliver_one(ResponseReader& reader);
  void conclude(const Finished& finished);
  void leave();
  void end();

  Host* host_;  // null once the call has ended
  const std::string method_;
  const CallOptions options_;
  CallEvents events_;
  Timer deadline_;
  Link* link_ = nullptr;
  StreamNumber stream_ = 0;
  std::string replay_;  // all frames sent so far, kept until the server accepts the call
  bool is_replayable_ = true;
  bool has_ended_sending_ = false;
  bool is_held_ = false;
  bool is_finished_ = false;
  int attempts_ = 0;
};

}  // namespace quorate::grpc
