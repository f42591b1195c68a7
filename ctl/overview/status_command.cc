#include <ostream>
#include <string>

#include "common/text/hidden_passwords.h"
#include "ctl/overview/commands.h"
#include "ctl/overview/gather.h"
#include "ctl/overview/json.h"
#include "ctl/overview/output.h"
#include "ctl/overview/report.h"
#include "ctl/overview/status_text.h"
#include "ctl/shell/io/part_file.h"
#include "ctl/shell/secrets.h"
#include "ctl/v3/client_command.h"
#include "ctl/v3/context.h"

namespace quorate::ctl::overview {
namespace {

// The usual status of an error is 1, which here would say that the cluster works.
Failure without_diagnosis(Failure failure) {
  if (failure.status == kExitError) failure.status = static_cast<int>(findings::Health::failing);
  return failure;
}

Status save_report(const std::string& path, const std::string& text) {
  auto file = PartFile::create(path);
  if (!file) return file.error();
  if (const Status appended = file->append(text); !appended) return appended.error();
  return file->finish();
}

class StatusCommand final : public v3::ClientCommand {
 public:
  StatusCommand()
      : ClientCommand{
            {.use = "status",
             .summary = "Show the cluster's health, and how to fix any problems",
             .description =
                 "Shows the members, the leader, the space, alarms, backups and certificates, and\n"
                 "says what is wrong and what to do. It asks every member, and needs no quorum.\n\n"
                 "Exit status: 0 if the cluster is healthy, 1 if it works but needs attention,\n"
                 "2 if it is unavailable, does not respond, or cannot be queried.",
             .examples = "  quoratectl status\n"
                         "  quoratectl status -w json\n"
                         "  quoratectl status --report report.txt\n"
                         "  quoratectl status >status.txt || mail -s cluster admin <status.txt",
             .group = Group::maintenance}} {
    flags().add("certificate-days", certificate_days_,
                "warn about certificates that expire within this many days");
    flags().add("report", report_,
                "also write settings and metrics to this file, for a support request; it holds no "
                "keys, values or passwords");
  }

  Outcome<> run(v3::Context& context, const std::vector<std::string>& args) override {
    if (!args.empty()) return bad_args("status takes no arguments; name servers with --endpoints");
    if (certificate_days_ < 0) return bad_args("--certificate-days must not be negative");
    if (auto named = check_plain_name(report_, "Pipe `--report -` into age or gpg"); !named) {
      return named;
    }
    const auto output = output_of(context);
    if (!output) return without_diagnosis(output.error());
    const auto all = gather(context, report_.empty() ? Detail::status : Detail::report);
    if (!all) return without_diagnosis(all.error());
    const findings::Diagnosis diagnosis = judge(all->state, certificate_days_);
    if (report_.empty() || !PartFile::is_standard_output(report_)) {
      context.out() << without_url_passwords(
          output->is_json ? status_json(all->state, diagnosis)
                          : status_text(all->state, diagnosis, output->style));
    }
    if (!report_.empty()) {
      if (const Status saved = save_report(report_, report_text(*all, diagnosis)); !saved) {
        return without_diagnosis({kExitError, saved.error().message});
      }
    }
    if (diagnosis.health == findings::Health::healthy) return {};
    return Failure{static_cast<int>(diagnosis.health), {}};
  }

 private:
  std::int64_t certificate_days_ = findings::kCertificateDays;
  std::string report_;
};

}  // namespace

std::unique_ptr<Command> make_status() {
  return std::make_unique<StatusCommand>();
}

}  // namespace quorate::ctl::overview
