# Merges the results of `kubernetes-shards.yaml` when that Job is complete. It fails if a seed failed or a shard is missing.
# If the shards test your own service with --app, it also fails if the result is incomplete.
apiVersion: batch/v1
kind: Job
metadata:
  name: samsa-merge
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      volumes:
        - name: results
          persistentVolumeClaim:
            claimName: samsa-results
      containers:
        - name: merge
          image: registry.example.com/samsa:0.1.0
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - name: results
              mountPath: /results
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
            limits:
              memory: 1Gi
          command: [sh, -c]
          args:
            - samsa merge /results/shard-* --strict --report /results/campaign --junit /results/campaign/junit.xml
