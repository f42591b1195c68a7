#include "server/backend/verifier.h"

namespace quorate::backend {

void Verifier::verify(Callback<void(const Verification&)> done) {
  waiting_.push_back(std::move(done));
  request();
}

void Verifier::request() {
  is_requested_ = running_.has_value();
  if (is_requested_) return;
  running_ = std::exchange(waiting_, {});
  if (!thread_) thread_.emplace("verify");
  thread_->post([this] {
    executor_.post([this, found = verify_file(path_, is_cancelled_)] { finish(found); });
  });
}

void Verifier::finish(const Verification& verification) {
  Callers callers = std::exchange(running_, std::nullopt).value();
  if (is_requested_) request();
  listener_(verification);
  for (auto& done : callers) done(verification);
}

}  // namespace quorate::backend
