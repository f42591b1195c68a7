#include "server/v3/rpc/wait_for_capacity.h"

#include <memory>
#include <utility>

#include "server/replica/base/errors.h"

namespace quorate::v3 {

void reserve_capacity(ResponseBudget& budget, const CallPtr& call, std::size_t bytes,
                      ResponseBudget::Begin begin, CallEffect effect) {
  if (auto share = budget.take(call->holder(), bytes)) return begin(*std::move(share));
  wait_for_capacity(budget, call, bytes, std::move(begin), effect);
}

void wait_for_capacity(ResponseBudget& budget, const CallPtr& call, std::size_t bytes,
                       ResponseBudget::Begin begin, CallEffect effect) {
  // Shared only because std::function must be able to copy it.
  std::shared_ptr place = budget.wait(
      call->holder(), bytes,
      [call, begin = std::move(begin)](ResponseBudget::Share share) mutable {
        call->on_cancelled(nullptr);
        begin(std::move(share));
      },
      [call, effect] {
        call->end(effect == CallEffect::applied ? etcd_error::kTimedOut()
                                                : etcd_error::kTooManyRequests());
      });
  // The callback owns the place in the queue, so the place goes when the call ends.
  call->on_cancelled([place = std::move(place)] {});
}

bool grow_share(ResponseBudget::Share& share, const Call& call, std::size_t bytes) {
  return call.context().via == auth::Via::grpc ? share.overdraw_to(bytes) : share.grow_to(bytes);
}

}  // namespace quorate::v3
