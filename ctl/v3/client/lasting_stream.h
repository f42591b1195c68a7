// A stream that outlives its connections. After a transient error, it logs in and opens again.
//
//   open --breaks--> pause --login, if there are credentials--> open
//     |
//     +--refused--> ended
#pragma once

#include <memory>
#include <string>

#include "ctl/v3/client/client.h"

namespace quorate::ctl::v3 {

// Thread: the client's loop.
class ReconnectingStream {
 public:
  // Called from the loop. Any of them may destroy the stream.
  struct Events {
    Callback<void()> opened;  // send the stream's first request here
    Callback<void(const std::string&)> message;
    Callback<void(const Error&)> ended;  // the server refused the stream; the last event
  };

  // `client` must outlive the stream. The first `opened` comes from the loop, not from here.
  ReconnectingStream(Client& client, rpc::Route method, Client::NeedsLeader needs_leader,
                     Events events);

  template <class Message>
  void send(const Message& message) {
    grpc::send(call_, message);
  }
  // Closes this stream and opens another one, with a fresh login.
  void renew();
  // Ends the pause, if the stream is in one.
  void skip_pause();
  // Ends the stream if no member has had a leader for longer than an election takes. By default the
  // stream keeps moving to the next member.
  void end_without_leader() { ends_without_leader_ = true; }
  // No more messages until release().
  void hold();
  void release();

 private:
  void open();
  void on_broken(const Error& error);
  void log_in();

  Client& client_;
  const rpc::Route method_;
  const Client::NeedsLeader needs_leader_;
  Events events_;
  bool is_held_ = false;
  bool ends_without_leader_ = false;
  int attempts_without_leader_ = 0;  // since the last message
  Timer retry_;
  grpc::Call call_;
  std::unique_ptr<client::Pending> login_;
};

}  // namespace quorate::ctl::v3
