#include "server/v3/audit/call_auditor.h"

#include <string>
#include <utility>
#include <variant>

#include "server/audit/effects.h"
#include "server/auth/errors.h"
#include "server/v3/rpc/caller.h"
#include "server/v3/rpc/services.h"
#include "server/v3/services/check.h"

namespace quorate::v3 {
namespace {

using audit::ResultCode;

constexpr std::string_view kOtherBranch = "the comparisons chose a branch without this write";

audit::Actor actor_of(const CallContext& caller, std::string_view user) {
  return {caller.way, caller.remote, user,
          caller.common_name.empty() ? caller.unused_common_name : caller.common_name};
}

// The sender of a failed login, which has tried `name`.
audit::Actor claimant(const Services& services, const CallContext& caller, std::string_view name) {
  const bool exists = services.replica.access().store().find_user(name) != nullptr;
  audit::Actor actor = actor_of(caller, exists ? name : "");
  actor.is_unknown_user = !exists && !name.empty();
  return actor;
}

// Writes the lines of a change that is applied after its call has timed out. It has copies, so that
// the call and its connection can go.
struct LateChange {
  void operator()(const replica::Command& command, const Result<replica::Applied>& result) const {
    if (!result) return;
    const audit::Actor actor{way, address, user, certificate};
    if (audit::Effects{*log, actor, operation}.applied(command.request, *result)) return;
    if (std::holds_alternative<replica::TxnPtr>(command.request)) return;
    audit::Line line{.operation = operation, .fields = fields.json(), .target_user = target_user};
    const bool is_put = std::holds_alternative<replica::PutView>(command.request);
    (is_put ? line.revision : line.at_revision) = result->revision;
    log->write(actor, line);
  }

  audit::AuditLog* log;
  std::string_view way;        // a literal
  std::string_view operation;  // of the auditor's rule
  std::string address;
  std::string user;
  std::string certificate;
  audit::Fields fields;
  std::string target_user;
};

class AuditedCall final : public CallAudit {
 public:
  AuditedCall(audit::AuditLog& log, const Services& services, Call& call, const AuditRule& rule,
              Subject subject)
      : log_{log},
        services_{services},
        call_{call},
        operation_{rule.operation},
        kind_{subject.kind},
        fields_{std::move(subject.fields)},
        user_{subject.login_name},
        target_user_{subject.target_user} {
    // The token may have expired by the end of the call, or the call may delete its own user.
    if (is_wanted()) identify();
  }

  void set_user(std::string name) override { user_ = std::move(name); }
  void added(MemberId member) override { fields_.member(member); }

  void asks(replica::TxnPtr txn) override {
    txn_ = std::move(txn);
    if (is_read_only(*txn_)) kind_ = AuditKind::read;
  }

  void has_read(const mvcc::TxnOutcome& outcome) override {
    if (is_wanted()) effects().carried_out(*txn_, outcome);
    is_logged_ = txn_->compare_size() > 0 || !outcome.responses.empty();
  }

  void watches(std::string_view key, std::string_view range_end, const Status& permitted) override {
    is_logged_ = true;
    if (permitted && !is_wanted()) return;
    const audit::Fields fields = audit::Fields{fields_}.range(key, range_end);
    write(fields, permitted ? Error{Code::ok, {}} : permitted.error());
  }

  replica::CommandDone follow(replica::CommandDone done) override {
    identify();
    is_logged_ = false;
    return [this, call = CallPtr{&call_}, done = std::move(done)](
               const replica::Command& command, Result<replica::Applied> result) mutable {
      result ? applied(command.request, *result) : await_late(command.header.id);
      done(command, std::move(result));
    };
  }

  void will_be_repeated() override { is_logged_ = true; }

  void ended(const Error& end) override {
    has_ended_ = true;
    if (is_logged_ && kind_ != AuditKind::wait) return;
    const ResultCode result = result_code_of(end);
    if (result != ResultCode::refused && !is_wanted()) return;
    if (txn_ != nullptr && effects().attempted(*txn_, result, end.message)) return;
    write(fields_, end);
  }

 private:
  [[nodiscard]] bool is_wanted() const { return kind_ != AuditKind::read || log_.has_reads(); }

  [[nodiscard]] ResultCode result_code_of(const Error& end) const {
    if (end == etcd_error::kUserNotFound() && is_caller_unknown()) return ResultCode::refused;
    const bool may_change = kind_ == AuditKind::change || kind_ == AuditKind::wait;
    return audit::result_code_of(end, audit::Pending{may_change && !is_logged_});
  }

  // A signed token or a certificate may name a user that does not exist.
  [[nodiscard]] bool is_caller_unknown() const {
    const auto who = caller_of(services_, call_);
    return who && !who->is_nobody() &&
           services_.replica.access().store().find_user(who->username) == nullptr;
  }

  void await_late(RequestId id) {
    if (kind_ != AuditKind::change && kind_ != AuditKind::wait) return;
    const audit::Actor who = actor();
    services_.replica.proposer().if_applied_later(
        id, LateChange{&log_, who.via, operation_, std::string{who.address}, user_,
                       std::string{who.certificate}, fields_, target_user_});
  }

  // A login is not made in the name of the token that it may carry.
  void identify() {
    if (!user_.empty() || operation_ == "login") return;
    if (auto who = caller_of(services_, call_)) user_ = std::move(who->username);
  }
  [[nodiscard]] audit::Actor actor() {
    identify();  // this member may not have known the token at first
    return actor_of(call_.context(), user_);
  }
  [[nodiscard]] audit::Effects effects() { return {log_, actor(), operation_}; }

  void applied(const replica::Request& request, const replica::Applied& result) {
    // A put has its fields already, and is too frequent to format them twice.
    if (std::holds_alternative<replica::PutView>(request)) {
      is_logged_ = true;
      return log_.write(
          actor(),
          {.operation = operation_, .fields = fields_.json(), .revision = result.revision});
    }
    is_logged_ = effects().applied(request, result);
    if (!is_logged_ && txn_ != nullptr) {
      is_logged_ = effects().attempted(*txn_, ResultCode::failed, kOtherBranch);
    }
    const bool is_about_keys = std::holds_alternative<replica::TxnPtr>(request);
    if (!is_logged_ && !is_about_keys && has_ended_ && kind_ == AuditKind::change) {
      write(fields_, {Code::ok, {}});
    }
  }

  void write(const audit::Fields& fields, const Error& end) {
    const ResultCode result = result_code_of(end);
    const Revision at =
        result == ResultCode::ok ? services_.replica.store().revision() : Revision{};
    const bool is_claimed = operation_ == "login" && result != ResultCode::ok;
    log_.write(is_claimed ? claimant(services_, call_.context(), user_) : actor(),
               {.operation = operation_,
                .fields = fields.json(),
                .target_user = target_user_,
                .at_revision = at,
                .result = result,
                .error = end.message});
  }

  audit::AuditLog& log_;
  const Services& services_;
  Call& call_;  // owns this object
  std::string_view operation_;
  AuditKind kind_;
  audit::Fields fields_;
  std::string user_;
  std::string target_user_;
  replica::TxnPtr txn_;     // null unless the call is a transaction
  bool is_logged_ = false;  // the latest step of the call has its lines
  bool has_ended_ = false;
};

}  // namespace

CallAuditor::CallAuditor(audit::AuditLog& log, const Services& services)
    : log_{log}, services_{services} {
  rules_.reserve(methods().size());
  for (const Method& method : methods()) rules_.push_back(audit_rule_of(method));
}

std::unique_ptr<CallAudit> CallAuditor::begin(const Method& method, Call& call,
                                              std::string_view message) {
  const AuditRule& rule = rules_.at(static_cast<std::size_t>(&method - methods().data()));
  if (rule.kind == AuditKind::none) return nullptr;
  return std::make_unique<AuditedCall>(log_, services_, call, rule, subject_of(rule, message));
}

void CallAuditor::refused(const CallContext& caller, const Refusal& refusal) {
  const auto who = caller_of(services_, caller);
  const bool is_identified = who && refusal.operation != "login";
  log_.write(
      is_identified ? actor_of(caller, who->username) : claimant(services_, caller, refusal.user),
      {.operation = refusal.operation,
       .fields = audit::Fields{}.text("path", refusal.path).text("key", refusal.key).json(),
       .result = ResultCode::refused,
       .error = refusal.error});
}

}  // namespace quorate::v3
