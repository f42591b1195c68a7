// A watch inside the server, for calls that wait for a key to change.
#pragma once

#include <memory>

#include "proto/rpc.pb.h"
#include "server/net/http.h"
#include "server/replica/replica.h"
#include "server/v3/large/event_memory.h"

namespace quorate::v3 {

// Receives the events of an InnerWatch. Thread: main.
class WatchListener {
 public:
  virtual ~WatchListener() = default;
  virtual void on_event(const etcdserverpb::ResponseHeader& header, const mvccpb::Event& event) = 0;
  virtual void on_lost(const Error& error) = 0;  // nothing follows
  // If true, further events are held back until InnerWatch::resume().
  [[nodiscard]] virtual bool is_backlogged() const { return false; }
  // If true, no newer event arrives. Call InnerWatch::check_again() when this changes.
  [[nodiscard]] virtual bool is_paused() const { return false; }
  // Null if the listener does not send the events to a client.
  [[nodiscard]] virtual EventMemory* memory() { return nullptr; }
};

// Thread: main. Reference-counted, because pending work may outlive the owner's reference.
class InnerWatch final : public net::Counted<InnerWatch>, public watch::StreamPort {
 public:
  // `listener` must outlive the watch, or call stop() first.
  InnerWatch(replica::Replica& replica, WatchListener& listener)
      : replica_{replica}, listener_{&listener} {}

  void start(const watch::CreateRequest& request);
  // The listener gets no further calls. May be called from within a callback.
  void stop();
  void resume();
  void check_again();

  // ---- watch::StreamPort
  [[nodiscard]] bool is_backlogged() const override;
  [[nodiscard]] bool reserve(std::size_t bytes) override;
  void release() override;
  void send(watch::Frames frames) override;
  void fail(const Error& error) override;

 private:
  void take(const etcdserverpb::WatchResponse& response);
  void lose(const Error& error);

  replica::Replica& replica_;
  WatchListener* listener_;  // null: stopped
  std::unique_ptr<watch::WatchStream> stream_;
};
using InnerWatchPtr = boost::intrusive_ptr<InnerWatch>;

}  // namespace quorate::v3
