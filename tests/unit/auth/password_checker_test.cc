#include "server/auth/password/password_checker.h"

#include <deque>
#include <optional>

#include <doctest/doctest.h>

#include "common/json/base64.h"
#include "common/sys/worker_thread.h"
#include "server/auth/errors.h"
#include "server/auth/password/bcrypt.h"
#include "tests/unit/auth/store_world.h"

using namespace quorate;
using namespace quorate::auth;

namespace {

// Runs the posted work only when the test calls run().
class StepExecutor final : public Executor {
 public:
  void post(Callback<void()> work) override { queue_.push_back(std::move(work)); }
  std::size_t run() {
    const std::size_t count = queue_.size();
    for (std::size_t i = 0; i < count; ++i) {
      Callback<void()> work = std::move(queue_.front());
      queue_.pop_front();
      work();
    }
    return count;
  }

 private:
  std::deque<Callback<void()>> queue_;
};

struct CheckerWorld {
  SeededSecrets secrets{1};
  StepExecutor worker;
  StepExecutor executor;
  std::optional<PasswordChecker> checker;
  std::string stored = *hash_password("right", 4, {});
  std::vector<bool> responses;
  std::vector<Error> errors;

  explicit CheckerWorld(std::size_t waiting_max = 10) {
    checker.emplace(PasswordChecker::Options{4, waiting_max}, secrets, worker, executor);
  }
  void check(const std::string& user, const std::string& password) {
    checker->check(user, stored, password, [this](Result<bool> fits) {
      if (fits) {
        responses.push_back(*fits);
      } else {
        errors.push_back(fits.error());
      }
    });
  }
};

}  // namespace

TEST_CASE("the first login costs a bcrypt on the worker, the next none") {
  CheckerWorld world;
  world.check("u", "right");
  CHECK(world.responses.empty());
  CHECK(world.worker.run() == 1);
  CHECK(world.responses.empty());
  CHECK(world.executor.run() == 1);
  CHECK(world.responses == std::vector<bool>{true});
  world.check("u", "right");
  CHECK(world.responses == std::vector<bool>{true, true});
  CHECK(world.worker.run() == 0);
}

TEST_CASE("a wrong password is never cached, and does not evict the right one") {
  CheckerWorld world;
  world.check("u", "right");
  world.check("u", "wrong");
  CHECK(world.worker.run() == 2);
  world.executor.run();
  CHECK(world.responses == std::vector<bool>{true, false});
  world.check("u", "wrong");
  CHECK(world.worker.run() == 1);
  world.executor.run();
  world.check("u", "right");
  CHECK(world.responses == std::vector<bool>{true, false, false, true});
}

TEST_CASE("equal logins at the same time share one bcrypt") {
  CheckerWorld world;
  for (int i = 0; i < 5; ++i) world.check("u", "right");
  CHECK(world.worker.run() == 1);
  world.executor.run();
  CHECK(world.responses == std::vector<bool>(5, true));
}

TEST_CASE("a changed hash is checked anew") {
  CheckerWorld world;
  world.check("u", "right");
  world.worker.run();
  world.executor.run();
  world.stored = *hash_password("other", 4, {});
  world.check("u", "right");
  CHECK(world.worker.run() == 1);
  world.executor.run();
  CHECK(world.responses == std::vector<bool>{true, false});
}

TEST_CASE("checks beyond the limit get \"too many requests\" until some have finished") {
  CheckerWorld world{2};
  world.check("a", "1");
  world.check("b", "2");
  world.check("c", "3");
  CHECK(world.errors == std::vector<Error>{etcd_error::kTooManyRequests()});
  std::optional<Result<std::string>> hashed;
  world.checker->hash("p", [&](Result<std::string> hash) { hashed = std::move(hash); });
  CHECK(hashed->error() == etcd_error::kTooManyRequests());
  world.worker.run();
  world.executor.run();
  world.check("c", "3");
  CHECK(world.errors.size() == 1);
}

TEST_CASE("a new password's hash has the form that requests carry") {
  CheckerWorld world{1};
  std::optional<Result<std::string>> hashed;
  const auto take = [&](Result<std::string> hash) { hashed = std::move(hash); };
  world.checker->hash("new", take);
  world.worker.run();
  world.executor.run();
  REQUIRE(hashed->has_value());
  std::string hash;
  REQUIRE_FALSE(json::decode_base64(hashed->value(), hash).has_value());
  CHECK(fits_hash("new", hash));
  world.checker->hash(std::string(73, 'x'), take);  // the first hash freed its slot
  world.worker.run();
  world.executor.run();
  CHECK(hashed->error() == password_too_long());
}

TEST_CASE("late results are dropped, and nothing is hashed for them") {
  CheckerWorld world;
  world.checker.emplace(PasswordChecker::Options{kBcryptCostMax, 10}, world.secrets, world.worker,
                        world.executor);  // a hash would take a day
  world.check("u", "right");
  world.checker->hash("p", [](Result<std::string>) { FAIL("nobody is there"); });
  world.checker.reset();
  world.worker.run();
  world.executor.run();
  CHECK(world.responses.empty());
}

TEST_CASE("the password checker works across real threads") {
  CheckerWorld world;
  WorkerThread thread{"bcrypt"};
  world.checker.emplace(PasswordChecker::Options{4, 10}, world.secrets, thread, world.executor);
  for (const char* user : {"a", "b", "c"}) world.check(user, "right");
  thread.stop();
  world.executor.run();
  CHECK(world.responses == std::vector<bool>(3, true));
}
