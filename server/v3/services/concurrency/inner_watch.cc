#include "server/v3/services/concurrency/inner_watch.h"

#include <limits>
#include <utility>

#include "common/ensure.h"
#include "common/grpc/frame.h"
#include "common/parse_message.h"
#include "server/watch/pause.h"

namespace quorate::v3 {
namespace {

// The error with which this response cancels the watch, if any.
std::optional<Error> end_of(const etcdserverpb::WatchResponse& response) {
  if (!response.canceled()) return std::nullopt;
  if (response.compact_revision() != 0) return etcd_error::kCompacted();
  return Error{Code::unknown, response.cancel_reason()};
}

}  // namespace

void InnerWatch::start(const watch::CreateRequest& request) {
  stream_ = replica_.watches().open(*this);
  stream_->create(request, Status{});
  check_again();
}

void InnerWatch::check_again() {
  if (stream_ == nullptr || listener_ == nullptr) return;
  stream_->check_again([this](std::string_view, std::string_view) {
    return listener_->is_paused() ? Status{watch::paused()} : Status{};
  });
}

void InnerWatch::stop() {
  release();
  listener_ = nullptr;
  // The stream may be calling us right now, so destroy it later.
  if (stream_ == nullptr) return;
  replica_.later([self = InnerWatchPtr{this}] { self->stream_ = nullptr; });
}

void InnerWatch::resume() {
  if (stream_ != nullptr) stream_->on_writable();
}

bool InnerWatch::is_backlogged() const {
  return listener_ != nullptr && listener_->is_backlogged();
}

bool InnerWatch::reserve(std::size_t bytes) {
  EventMemory* const memory = listener_ == nullptr ? nullptr : listener_->memory();
  return memory == nullptr || memory->reserve(bytes, [this] { stream_->on_reserved(); });
}

void InnerWatch::release() {
  if (listener_ != nullptr && listener_->memory() != nullptr) listener_->memory()->release();
}

void InnerWatch::send(watch::Frames frames) {
  const InnerWatchPtr self{this};
  grpc::FrameSplitter splitter{std::numeric_limits<std::uint32_t>::max()};
  for (const auto& chunk : frames.chunks) {
    const Status is_valid = splitter.feed(chunk, [this](const grpc::Frame& frame) {
      etcdserverpb::WatchResponse response;
      ENSURE(parse_message(frame.message, response));
      take(response);
    });
    ENSURE(is_valid);
  }
}

void InnerWatch::fail(const Error& error) {
  lose(error);
}

void InnerWatch::take(const etcdserverpb::WatchResponse& response) {
  for (const auto& event : response.events()) {
    if (listener_ != nullptr) listener_->on_event(response.header(), event);
  }
  if (const auto error = end_of(response)) lose(*error);
}

void InnerWatch::lose(const Error& error) {
  release();
  WatchListener* const listener = std::exchange(listener_, nullptr);
  stop();
  if (listener != nullptr) listener->on_lost(error);
}

}  // namespace quorate::v3
